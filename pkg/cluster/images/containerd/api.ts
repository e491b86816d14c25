/** The parts of containerd's own gRPC API that install and remove images, in the JSON form of protobufjs. */
import type { ServiceDescription } from '../../../cri/client/cri-channel.ts';

const text = (id: number): object => ({ type: 'string', id });
const integer = (id: number): object => ({ type: 'int64', id });
const flag = (id: number): object => ({ type: 'bool', id });
const labels = (id: number): object => ({ keyType: 'string', type: 'string', id });
const one = (type: string, id: number): object => ({ type, id });
const many = (type: string, id: number): object => ({ rule: 'repeated', type, id });

const method = (requestType: string, responseType = 'Nothing'): object => ({ requestType, responseType });
const version1 = (types: object): object => ({ nested: { v1: { nested: types } } });

const sharedTypes = {
  Nothing: { fields: {} },
  Descriptor: { fields: { mediaType: text(1), digest: text(2), size: integer(3) } },
  Mount: { fields: { type: text(1), source: text(2), options: many('string', 4) } },
  Timestamp: { fields: { seconds: integer(1) } },
  FieldMask: { fields: { paths: many('string', 1) } },
};

const content = version1({
  Content: {
    methods: {
      Info: method('InfoRequest', 'InfoResponse'),
      Update: method('UpdateRequest'),
      Write: method('WriteRequest'),
    },
  },
  Info: { fields: { digest: text(1), labels: labels(5) } },
  InfoRequest: { fields: { digest: text(1) } },
  InfoResponse: { fields: { info: one('Info', 1) } },
  UpdateRequest: { fields: { info: one('Info', 1), mask: one('FieldMask', 2) } },
  WriteRequest: {
    fields: {
      action: integer(1),
      ref: text(2),
      total: integer(3),
      expected: text(4),
      offset: integer(5),
      labels: labels(7),
    },
  },
});

const snapshots = version1({
  Snapshots: {
    methods: {
      Usage: method('KeyRequest', 'UsageResponse'),
      Stat: method('KeyRequest'),
      Prepare: method('CreateRequest', 'MountsResponse'),
      View: method('CreateRequest', 'MountsResponse'),
      Commit: method('CommitRequest'),
    },
  },
  KeyRequest: { fields: { snapshotter: text(1), key: text(2) } },
  CreateRequest: { fields: { snapshotter: text(1), key: text(2), parent: text(3) } },
  CommitRequest: { fields: { snapshotter: text(1), name: text(2), key: text(3) } },
  UsageResponse: { fields: { size: integer(1) } },
  MountsResponse: { fields: { mounts: many('Mount', 1) } },
});

const diff = version1({
  Diff: { methods: { Apply: method('ApplyRequest', 'ApplyResponse') } },
  ApplyRequest: { fields: { diff: one('Descriptor', 1), mounts: many('Mount', 2) } },
  ApplyResponse: { fields: { applied: one('Descriptor', 1) } },
});

const images = version1({
  Images: {
    methods: {
      Get: method('NameRequest', 'ImageMessage'),
      List: method('Nothing', 'ListResponse'),
      Create: method('ImageMessage'),
      Update: method('ImageMessage'),
      Delete: method('NameRequest'),
    },
  },
  Image: { fields: { name: text(1), labels: labels(2), target: one('Descriptor', 3), updatedAt: one('Timestamp', 8) } },
  ImageMessage: { fields: { image: one('Image', 1) } },
  ListResponse: { fields: { images: many('Image', 1) } },
  NameRequest: { fields: { name: text(1), sync: flag(2) } },
});

const leases = version1({
  Leases: {
    methods: {
      Create: method('CreateRequest'),
      Delete: method('DeleteRequest'),
      List: method('Nothing', 'ListResponse'),
      AddResource: method('AddResourceRequest'),
    },
  },
  Lease: { fields: { id: text(1), labels: labels(3) } },
  Resource: { fields: { id: text(1), type: text(2) } },
  CreateRequest: { fields: { id: text(1), labels: labels(3) } },
  DeleteRequest: { fields: { id: text(1), sync: flag(2) } },
  ListResponse: { fields: { leases: many('Lease', 1) } },
  AddResourceRequest: { fields: { id: text(1), resource: one('Resource', 2) } },
});

const services = { nested: { ...sharedTypes, content, snapshots, diff, images, leases } };

export const containerdServices: ServiceDescription = {
  descriptor: { nested: { containerd: { nested: { services } } } },
  package: 'containerd.services',
};
