import type { Transport } from '../../../client/transport.ts';

/** The subset of WebSocket that the dashboard uses. The playground implements it without a network. */
export interface BrowserSocket {
  binaryType: 'arraybuffer' | 'blob';
  onopen: ((event: Event) => void) | null;
  onmessage: ((event: MessageEvent) => void) | null;
  /** The event differs between implementations and is not used. */
  onclose: ((event: never) => void) | null;
  /** Absent if the socket is receive-only, in which case exec is unavailable. */
  readonly send?: (message: Uint8Array<ArrayBuffer>) => void;
  /** The reason why the connection was rejected. Browser WebSockets do not expose it. */
  readonly refusal?: string | undefined;
  close(): void;
}

/** The dashboard's connection to a cluster. */
export interface BrowserTransport extends Transport {
  /** The offset of the cluster's clock from the browser's, if the transport knows it. */
  readonly aheadMs?: number;
  /** Opens a socket for a long-running request. Browsers allow only six HTTP/1.1 connections per server. */
  openSocket(path: string, protocol: string): BrowserSocket;
}
