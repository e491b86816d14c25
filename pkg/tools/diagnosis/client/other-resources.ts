import type { ApiObject, Resource } from '../../../client/resource.ts';
import { isGatewayApi } from '../rules/gateways.ts';

/** The groups that Kubernetes itself serves, and the metrics APIs, which have no conditions and are costly to list. */
const builtInGroup =
  /^[^.]*$|^(admissionregistration|apiextensions|apiregistration|authentication|authorization|certificates|coordination|discovery|events|(flowcontrol|internal)\.apiserver|networking|node|rbac\.authorization|resource|scheduling|storage|storagemigration|((custom|external)\.)?metrics)\.k8s\.io$/;

const checkedBuiltIns =
  /^(apiservices|(validating|mutating)webhookconfigurations|customresourcedefinitions|certificatesigningrequests|servicecidrs|storageversionmigrations)$/;

/** Reports whether a resource is checked in addition to those that the dashboard watches. */
export const isOtherResource = ({ group, plural }: Resource): boolean =>
  !builtInGroup.test(group) || checkedBuiltIns.test(plural);

/** Keeps what the rules read of such an object, because the spec of a custom resource can be large or confidential. */
export function trimmed(object: ApiObject): ApiObject {
  if (isGatewayApi(object) || object.kind.endsWith('WebhookConfiguration')) return object;
  const { apiVersion, kind, metadata, spec, status } = object as ApiObject & {
    spec?: Record<string, unknown> | null;
    status?: unknown;
  };
  const { suspend, suspended, paused, replicas, running, runStrategy } = spec ?? {};
  const { 'kubectl.kubernetes.io/last-applied-configuration': _, ...annotations } = metadata.annotations ?? {};
  const kept = {
    apiVersion,
    kind,
    metadata: { ...metadata, annotations },
    spec: { suspend, suspended, paused, replicas, running, runStrategy },
    status,
  };
  return kept;
}
