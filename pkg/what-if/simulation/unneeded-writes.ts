import type { Transport, TransportRequest, TransportResponse } from '../../client/transport.ts';
import { jsonResponse } from './responses.ts';

const eventPath = /^\/apis?\/(?:events\.k8s\.io\/)?v1\/namespaces\/[^/]+\/events(?:\?|$)/;
const replicaSetStatus = /^\/apis\/apps\/v1\/namespaces\/[^/]+\/replicasets\/[^/]+\/status(?:\?|$)/;

/**
 * Of the events, only those that tell why something fails are read here. The status of ReplicaSets is for the controller
 * of Deployments alone.
 */
const isUnneeded = ({ method, path, body = '' }: TransportRequest, deploymentsRest: boolean): boolean =>
  (method === 'POST' && eventPath.test(path) && body.includes('"type":"Normal"')) ||
  (deploymentsRest && method === 'PUT' && replicaSetStatus.test(path));

/** The same way to the server, but what nobody reads in the copy is not written: a third of all writes of a drain. */
export function withoutUnneededWrites(server: Transport, deploymentsRest: boolean): Transport {
  return {
    close: () => server.close(),
    send: (request) => (isUnneeded(request, deploymentsRest) ? Promise.resolve(echo(request)) : server.send(request)),
  };
}

/** As if the server had taken the object as it is. */
function echo({ method, body = '' }: TransportRequest): TransportResponse {
  return jsonResponse(method === 'POST' ? 201 : 200, body);
}
