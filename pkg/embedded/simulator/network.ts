import type { PageAnswer, PageRequest } from './http.ts';

/** Why a connection was not made. */
export class NetworkFault extends Error {
  readonly code: 'refused' | 'timeout' | 'unknown host';
  constructor(code: NetworkFault['code']) {
    super(code);
    this.code = code;
  }
}

/** What a pod reaches: other pods, and Services. Nothing outside of the cluster. */
export interface PodNetwork {
  /** Returns the full name and the addresses for a name as a program writes it. Undefined if there are none. */
  resolve(name: string): Promise<{ readonly name: string; readonly addresses: readonly string[] } | undefined>;
  /** Rejects with NetworkFault. */
  ask(host: string, port: number, request: Omit<PageRequest, 'from'>): Promise<PageAnswer>;
  /** Resolves if something listens there. Rejects with NetworkFault. */
  knock(host: string, port: number): Promise<void>;
  /** The address of the cluster's name server. */
  readonly nameServer: string;
}
