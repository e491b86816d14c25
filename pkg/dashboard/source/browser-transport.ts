import type { Transport } from '../../client/transport.ts';

/** As much of a WebSocket as the page uses: a cluster without a network has some, too. */
export interface BrowserSocket {
  binaryType: 'arraybuffer' | 'blob';
  onopen: ((event: Event) => void) | null;
  onmessage: ((event: MessageEvent) => void) | null;
  /** What the event says differs, and nobody reads it. */
  onclose: ((event: never) => void) | null;
  /** Absent where users cannot send: then no commands run in containers. */
  readonly send?: (message: Uint8Array<ArrayBuffer>) => void;
  /** Why it has closed without having been open. Browsers hide that. */
  readonly refusal?: string | undefined;
  close(): void;
}

/** The way to the cluster that the page is about. */
export interface BrowserTransport extends Transport {
  /** How far the cluster's time is ahead of this computer's, where that is known without asking. */
  readonly aheadMs?: number;
  /** For what goes on: browsers open only six ordinary connections to a server. */
  openSocket(path: string, protocol: string): BrowserSocket;
}
