import type Docker from 'dockerode';
import { endsWithin, sleep, type Clock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import type { Listed } from '../listing.ts';
import type { ContainerRecord } from '../record.ts';
import { isRuntimeError, RuntimeError } from '../runtime-error.ts';
import { findLogEnd, LogFile } from './log-file.ts';
import { afterLast, PlainLogReader, TerminalLogReader } from './log-lines.ts';

/** How long to wait for the log of an exited container to be complete. */
const completeMsMax = 2_000;
const retryMs = 250;
/** The retry delay after a failed write, for example on a full disk. */
const fileRetryMs = 10_000;

/** Writing the log file failed, as opposed to reading from the engine. */
class FileError extends Error {
  override readonly name = 'FileError';
}

interface Followed {
  readonly file: LogFile;
  readonly ended: Promise<void>;
}

/**
 * Writes CRI-format logs from Docker's logs. After a restart of Docker or this process, each log resumes after its last
 * line, so nothing is lost or repeated.
 */
export class ContainerLogs {
  readonly #docker: Docker;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #signal: AbortSignal;
  readonly #followed = new Map<string, Followed>();
  /** Containers whose file could not be written the last time. */
  readonly #stuck = new Set<string>();
  constructor(docker: Docker, deps: { readonly clock: Clock; readonly logger: Logger; readonly signal: AbortSignal }) {
    this.#docker = docker;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#signal = deps.signal;
  }

  /**
   * Writes until the container has exited and all of its output is in the file. Resolves as soon as the file exists,
   * because clients open it right after a container has started.
   */
  async follow(row: Listed<ContainerRecord>): Promise<void> {
    const { logPath } = row.record;
    if (logPath === '' || this.#followed.has(row.id)) return;
    const file = new LogFile(logPath);
    const opened = file.open();
    const ended = opened
      .then(() => this.#write(row, file))
      .catch((err: unknown) => {
        this.#logger.warn(
          { container: row.id, file: logPath, cause: errorMessage(err) },
          'failed to write container log',
        );
      })
      .finally(() => {
        this.#followed.delete(row.id);
        this.#stuck.delete(row.id);
        return file.close();
      });
    this.#followed.set(row.id, { file, ended });
    await opened.catch(() => undefined);
  }

  /** Resolves when the log of an exited container is complete, or after two seconds. */
  async complete(id: string): Promise<void> {
    const followed = this.#followed.get(id);
    if (followed !== undefined) await endsWithin(this.#clock, completeMsMax, followed.ended);
  }

  /** Call this after the log file was renamed. Further output goes to a new file. */
  async reopen(id: string): Promise<void> {
    const followed = this.#followed.get(id);
    if (followed === undefined) throw new RuntimeError('precondition', `container "${id}" is not running`);
    await followed.file.reopen();
  }

  async #write(row: Listed<ContainerRecord>, file: LogFile): Promise<void> {
    let lastFailure: string | undefined;
    while (!this.#signal.aborted) {
      const end = await findLogEnd(row.record.logPath);
      try {
        await this.#copy(row, file, end);
        if (!(await this.#docker.getContainer(row.id).inspect()).State.Running) return;
        lastFailure = undefined;
      } catch (err) {
        if (isRuntimeError(err, 'notFound')) return;
        if (err instanceof FileError) {
          // Log once, because a full disk tends to stay full.
          if (!this.#stuck.has(row.id))
            this.#logger.warn(
              { container: row.id, file: row.record.logPath, cause: err.message },
              'failed to write container log; retrying',
            );
          this.#stuck.add(row.id);
          await sleep(this.#clock, fileRetryMs, { signal: this.#signal }).catch(() => undefined);
          continue;
        }
        // Retries are frequent, so log only when the cause changes.
        const cause = errorMessage(err);
        if (cause !== lastFailure && !this.#signal.aborted)
          this.#logger.warn({ container: row.id, cause }, 'failed to read container log from Docker; retrying');
        lastFailure = cause;
      }
      // The engine is restarting, or ended the stream early.
      await sleep(this.#clock, retryMs);
    }
  }

  async #copy(
    { id, record }: Listed<ContainerRecord>,
    file: LogFile,
    end: { readonly last: string | undefined; readonly written: number },
  ): Promise<void> {
    const stream = (await this.#docker.getContainer(id).logs({
      follow: true,
      stdout: true,
      stderr: true,
      timestamps: true,
      ...(end.last === undefined ? {} : { since: sinceOf(end.last) as unknown as number }),
      abortSignal: this.#signal,
    })) as AsyncIterable<Buffer>;
    const reader = record.tty ? new TerminalLogReader() : new PlainLogReader();
    const isNew = afterLast(end.last, end.written);
    for await (const chunk of stream) {
      const lines = reader.read(chunk).filter(isNew);
      if (lines.length === 0) continue;
      await file.append(Buffer.concat(lines.map(({ text }) => text))).catch((cause: unknown) => {
        throw new FileError(errorMessage(cause), { cause });
      });
      this.#stuck.delete(id);
    }
  }
}

/** Docker expects Unix seconds with nine decimal places. */
function sinceOf(time: string): string {
  const [seconds = '', fraction = '0Z'] = time.split('.');
  return `${Date.parse(`${seconds}Z`) / 1000}.${fraction.replace('Z', '')}`;
}
