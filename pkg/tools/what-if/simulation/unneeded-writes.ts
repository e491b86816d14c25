import {
  jsonTransportResponse,
  type Transport,
  type TransportRequest,
  type TransportResponse,
} from '../../../client/transport.ts';

const eventPath = /^\/apis?\/(?:events\.k8s\.io\/)?v1\/namespaces\/[^/]+\/events(?:\?|$)/;
const replicaSetStatus = /^\/apis\/apps\/v1\/namespaces\/[^/]+\/replicasets\/[^/]+\/status(?:\?|$)/;

/** The simulation reads only warning events. The status of a ReplicaSet is read only by the Deployment controller. */
const isUnneeded = ({ method, path, body = '' }: TransportRequest, deploymentsRest: boolean): boolean =>
  (method === 'POST' && eventPath.test(path) && body.includes('"type":"Normal"')) ||
  (deploymentsRest && method === 'PUT' && replicaSetStatus.test(path));

/** Wraps a transport to skip writes that the simulation never reads, which are a third of the writes of a drain. */
export function withoutUnneededWrites(server: Transport, deploymentsRest: boolean): Transport {
  return {
    close: () => server.close(),
    send: (request) => (isUnneeded(request, deploymentsRest) ? Promise.resolve(echo(request)) : server.send(request)),
  };
}

/** Responds as if the server had stored the object unchanged. */
function echo({ method, body = '' }: TransportRequest): TransportResponse {
  return jsonTransportResponse(method === 'POST' ? 201 : 200, body);
}
