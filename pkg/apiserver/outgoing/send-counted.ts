import { clientRequests } from '../../base/metrics/client-metrics.ts';
import type { KeptConnections, OutgoingRequest, OutgoingResponse } from '../contracts/outgoing.ts';

/** Sends a request of the server's own, and counts it. As upstream, requests that are proxied for a user do not count. */
export async function sendCounted(connections: KeptConnections, request: OutgoingRequest): Promise<OutgoingResponse> {
  const { host, port, method } = request;
  let code = '<error>';
  try {
    const response = await connections.send(request);
    code = String(response.status);
    return response;
  } finally {
    clientRequests.add([code, method, `${host.includes(':') ? `[${host}]` : host}:${port}`]);
  }
}
