import type { SimulatedResponse, SimulatedRequest } from './http.ts';

/** A failed connection. */
export class NetworkError extends Error {
  readonly code: 'refused' | 'timeout' | 'unknown host';
  constructor(code: NetworkError['code']) {
    super(code);
    this.code = code;
  }
}

/** The network as a pod sees it. Only pods and Services are reachable. */
export interface PodNetwork {
  /** Resolves a host name to its fully qualified name and addresses. Returns undefined for NXDOMAIN. */
  resolve(name: string): Promise<{ readonly name: string; readonly addresses: readonly string[] } | undefined>;
  /** Sends an HTTP request. Rejects with NetworkError. */
  request(host: string, port: number, request: Omit<SimulatedRequest, 'from'>): Promise<SimulatedResponse>;
  /** Opens a TCP connection and closes it again. Rejects with NetworkError. */
  connect(host: string, port: number): Promise<void>;
  /** The IP address of the cluster DNS Service. */
  readonly nameServer: string;
}
