/**
 * The Identity and Controller services of csi.v1, which only sidecars call, so they are not in proto/. Messages have
 * only the fields that the test driver uses.
 */
export const controllerServices = `
syntax = "proto3";
package csi.v1;

service Identity {
  rpc GetPluginInfo(GetPluginInfoRequest) returns (GetPluginInfoResponse);
  rpc GetPluginCapabilities(GetPluginCapabilitiesRequest) returns (GetPluginCapabilitiesResponse);
  rpc Probe(ProbeRequest) returns (ProbeResponse);
}
message GetPluginInfoRequest {}
message GetPluginInfoResponse { string name = 1; string vendor_version = 2; }
message GetPluginCapabilitiesRequest {}
message GetPluginCapabilitiesResponse { repeated PluginCapability capabilities = 1; }
message PluginCapability {
  message Service {
    enum Type { UNKNOWN = 0; CONTROLLER_SERVICE = 1; VOLUME_ACCESSIBILITY_CONSTRAINTS = 2; GROUP_CONTROLLER_SERVICE = 3; }
    Type type = 1;
  }
  Service service = 1;
}
message ProbeRequest {}
message ProbeResponse {}

service Controller {
  rpc ControllerGetCapabilities(ControllerGetCapabilitiesRequest) returns (ControllerGetCapabilitiesResponse);
  rpc CreateVolume(CreateVolumeRequest) returns (CreateVolumeResponse);
  rpc DeleteVolume(DeleteVolumeRequest) returns (DeleteVolumeResponse);
  rpc CreateSnapshot(CreateSnapshotRequest) returns (CreateSnapshotResponse);
  rpc DeleteSnapshot(DeleteSnapshotRequest) returns (DeleteSnapshotResponse);
  rpc ListSnapshots(ListSnapshotsRequest) returns (ListSnapshotsResponse);
}
message ControllerGetCapabilitiesRequest {}
message ControllerGetCapabilitiesResponse { repeated ControllerServiceCapability capabilities = 1; }
message ControllerServiceCapability {
  message RPC {
    enum Type { UNKNOWN = 0; CREATE_DELETE_VOLUME = 1; CREATE_DELETE_SNAPSHOT = 5; LIST_SNAPSHOTS = 6; }
    Type type = 1;
  }
  RPC rpc = 1;
}
message CapacityRange { int64 required_bytes = 1; int64 limit_bytes = 2; }
message Topology { map<string, string> segments = 1; }
message VolumeContentSource {
  message SnapshotSource { string snapshot_id = 1; }
  SnapshotSource snapshot = 1;
}
message CreateVolumeRequest {
  string name = 1;
  CapacityRange capacity_range = 2;
  VolumeContentSource volume_content_source = 6;
}
message CreateVolumeResponse { Volume volume = 1; }
message Volume {
  int64 capacity_bytes = 1;
  string volume_id = 2;
  VolumeContentSource content_source = 4;
  repeated Topology accessible_topology = 5;
}
message DeleteVolumeRequest { string volume_id = 1; }
message DeleteVolumeResponse {}

message Timestamp { int64 seconds = 1; int32 nanos = 2; }
message Snapshot {
  int64 size_bytes = 1;
  string snapshot_id = 2;
  string source_volume_id = 3;
  Timestamp creation_time = 4;
  bool ready_to_use = 5;
  string group_snapshot_id = 6;
}
message CreateSnapshotRequest { string source_volume_id = 1; string name = 2; }
message CreateSnapshotResponse { Snapshot snapshot = 1; }
message DeleteSnapshotRequest { string snapshot_id = 1; }
message DeleteSnapshotResponse {}
message ListSnapshotsRequest { string source_volume_id = 3; string snapshot_id = 4; }
message ListSnapshotsResponse {
  message Entry { Snapshot snapshot = 1; }
  repeated Entry entries = 1;
}

service GroupController {
  rpc GroupControllerGetCapabilities(GroupControllerGetCapabilitiesRequest) returns (GroupControllerGetCapabilitiesResponse);
  rpc CreateVolumeGroupSnapshot(CreateVolumeGroupSnapshotRequest) returns (GroupSnapshotResponse);
  rpc DeleteVolumeGroupSnapshot(DeleteVolumeGroupSnapshotRequest) returns (DeleteVolumeGroupSnapshotResponse);
  rpc GetVolumeGroupSnapshot(GetVolumeGroupSnapshotRequest) returns (GroupSnapshotResponse);
}
message GroupControllerGetCapabilitiesRequest {}
message GroupControllerGetCapabilitiesResponse { repeated GroupControllerServiceCapability capabilities = 1; }
message GroupControllerServiceCapability {
  message RPC {
    enum Type { UNKNOWN = 0; CREATE_DELETE_GET_VOLUME_GROUP_SNAPSHOT = 1; }
    Type type = 1;
  }
  RPC rpc = 1;
}
message CreateVolumeGroupSnapshotRequest { string name = 1; repeated string source_volume_ids = 2; }
message GroupSnapshotResponse { VolumeGroupSnapshot group_snapshot = 1; }
message VolumeGroupSnapshot {
  string group_snapshot_id = 1;
  repeated Snapshot snapshots = 2;
  Timestamp creation_time = 3;
  bool ready_to_use = 4;
}
message DeleteVolumeGroupSnapshotRequest { string group_snapshot_id = 1; repeated string snapshot_ids = 2; }
message DeleteVolumeGroupSnapshotResponse {}
message GetVolumeGroupSnapshotRequest { string group_snapshot_id = 1; repeated string snapshot_ids = 2; }
`;
