import type Docker from 'dockerode';

/** A progress message of a pull, build or load. */
export interface EngineProgress {
  readonly error?: string;
  /** Output of a build step. */
  readonly stream?: string;
  /** The layer that a pull message refers to. */
  readonly id?: string;
  readonly status?: string;
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
}

/** Resolves when the engine's operation ends, and rejects with the error that the engine reports. */
export function followEngine(
  { modem }: Pick<Docker, 'modem'>,
  response: NodeJS.ReadableStream,
  onRow: (row: EngineProgress) => void = () => undefined,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const ended = (err: Error | null, rows: readonly EngineProgress[] | null): void => {
      const failure = err?.message ?? rows?.find(({ error }) => error !== undefined)?.error;
      if (failure === undefined) resolve();
      else reject(new Error(failure));
    };
    modem.followProgress(response, ended, onRow);
  });
}
