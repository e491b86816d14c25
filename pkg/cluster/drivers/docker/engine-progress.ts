import type Docker from 'dockerode';

/** A line of what an engine says while it pulls, builds or loads an image. */
export interface EngineRow {
  readonly error?: string;
  /** Of a build: what its commands print. */
  readonly stream?: string;
  /** Of a pull: a layer, and how far it is. */
  readonly id?: string;
  readonly status?: string;
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
}

/** Resolves at the end of an engine's work; rejects with what the engine says of an error. */
export function followEngine(
  { modem }: Pick<Docker, 'modem'>,
  answer: NodeJS.ReadableStream,
  onRow: (row: EngineRow) => void = () => undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const ended = (err: Error | null, rows: readonly EngineRow[] | null): void => {
      const fault = err?.message ?? rows?.find(({ error }) => error !== undefined)?.error;
      if (fault === undefined) resolve();
      else reject(new Error(fault));
    };
    modem.followProgress(answer, ended, onRow);
  });
}
