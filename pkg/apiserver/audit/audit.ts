import { jsonText } from '../../base/json-text.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { aborted } from '../../base/signals.ts';
import { backoffMs, type BackoffOptions } from '../../base/backoff.ts';
import type { Outgoing } from '../contracts/outgoing.ts';
import { JsonClient, type JsonResponse } from '../outgoing/json-client.ts';
import { OutgoingError, readDestination } from '../outgoing/kubeconfig.ts';
import { BatchSink, BlockingSink, type AuditMode, type BatchOptions, type Send } from './batch.ts';
import { legacyLine, eventBytes, truncated, type AuditEvent, type AuditSink, type TruncateOptions } from './event.ts';
import { eventsLost, requestsByLevel } from './counts.ts';
import { AuditConfigError, readPolicy, type AuditPolicy } from './policy.ts';
import { AuditRecord, type RecordedRequest } from './record.ts';
import { RotatingFile, type AuditDisk, type RotationOptions } from './rotating-file.ts';
import { errorMessage } from '../../base/errors.ts';

interface BackEnd {
  readonly mode: AuditMode;
  readonly batch: BatchOptions;
  /** Absent: events are not truncated. */
  readonly truncate?: TruncateOptions;
}

export interface AuditConfig {
  /** --audit-policy-file */
  readonly policyFile: string;
  /** --audit-log-*; the path "-" stands for standard output. */
  readonly log?: BackEnd & { readonly format: 'json' | 'legacy'; readonly rotation: RotationOptions };
  /** --audit-webhook-* */
  readonly webhook?: BackEnd & { readonly configFile: string; readonly initialBackoffMs: number };
}

export interface AuditDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly outgoing: Outgoing;
  readonly readText: (path: string) => Promise<string>;
  readonly disk: AuditDisk;
}

/** A slow webhook must not delay the events of a busy server. */
const webhookBatchesMax = 16;
const webhookTimeoutMs = 30_000;
const webhookAttemptsMax = 5;

/** Creates the auditor from the configuration. Throws AuditConfigError for an invalid policy or log file. */
export async function buildAudit(config: AuditConfig, deps: AuditDeps): Promise<Auditor> {
  const { readYaml } = await import('../../api/yaml/read-yaml.ts');
  const policy = readPolicy(readYaml(await deps.readText(config.policyFile)), (text) =>
    deps.logger.warn({ file: config.policyFile, cause: text }, 'the audit policy contains an error, which is ignored'),
  );
  const sinks: AuditSink[] = [];
  if (config.log !== undefined) sinks.push(await logSink(config.log, deps));
  if (config.webhook !== undefined) sinks.push(await webhookSink(config.webhook, deps));
  return new Auditor(policy, sinks, deps.clock);
}

/**
 * Creates the audit record of each request. As a service it stops last, and writes the buffered events before it does.
 */
export class Auditor implements Runnable {
  readonly name = 'audit';
  readonly #policy: AuditPolicy;
  readonly #sinks: readonly AuditSink[];
  readonly #clock: Clock;
  constructor(policy: AuditPolicy, sinks: readonly AuditSink[], clock: Clock) {
    this.#policy = policy;
    this.#sinks = sinks;
    this.#clock = clock;
  }

  /** Returns undefined when the policy does not record the request. */
  begin(request: RecordedRequest): AuditRecord | undefined {
    const coverage = this.#policy.coverageOf(request.attributes);
    requestsByLevel.add([coverage.level]);
    return coverage.level === 'None' ? undefined : new AuditRecord(request, coverage, this.#sinks, this.#clock);
  }

  async run(signal: AbortSignal): Promise<void> {
    await aborted(signal);
    await Promise.all(this.#sinks.map((sink) => sink.close()));
  }
}

async function logSink(options: NonNullable<AuditConfig['log']>, deps: AuditDeps): Promise<AuditSink> {
  const file = new RotatingFile(options.rotation, deps.disk, deps.clock);
  await file.open().catch((cause: unknown) => {
    throw new AuditConfigError(`--audit-log-path: cannot write ${options.rotation.file}: ${errorMessage(cause)}`);
  });
  const line = options.format === 'legacy' ? legacyLine : (event: AuditEvent): string => `${jsonText(event)}\n`;
  return sinkOf('log', options, (events) => file.write(Buffer.from(events.map(line).join(''))), deps);
}

async function webhookSink(options: NonNullable<AuditConfig['webhook']>, deps: AuditDeps): Promise<AuditSink> {
  const client = new JsonClient(await readDestination(options.configFile, deps.readText), deps);
  const policy: BackoffOptions = { baseMs: options.initialBackoffMs, factor: 1.5, maxMs: 60_000, jitter: 0 };
  return sinkOf(
    'webhook',
    { ...options, batch: { ...options.batch, parallelMax: webhookBatchesMax } },
    async (events) => {
      const body = { kind: 'EventList', apiVersion: 'audit.k8s.io/v1', metadata: {}, items: events };
      for (let attempt = 1; ; attempt++) {
        const problem = await problemOf(client.call('POST', { body }, { timeoutMs: webhookTimeoutMs }));
        if (problem === undefined) return;
        if (attempt === webhookAttemptsMax) throw problem;
        await sleep(deps.clock, backoffMs(policy, attempt));
      }
    },
    deps,
  );
}

/**
 * Every failure is treated as transient. A webhook may respond with no body, a status other than 200, or invalid JSON.
 */
async function problemOf(call: Promise<JsonResponse>): Promise<Error | undefined> {
  try {
    const { status } = await call;
    return status >= 200 && status <= 206 ? undefined : new Error(`the audit webhook returned ${status}`);
  } catch (err) {
    return err instanceof OutgoingError && err.code === 'badAnswer' ? undefined : (err as Error);
  }
}

function sinkOf(plugin: string, { mode, batch, truncate }: BackEnd, send: Send, deps: AuditDeps): AuditSink {
  const counted: Send = async (events) => {
    try {
      await send(events);
    } catch (err) {
      eventsLost.add([plugin], events.length);
      throw err;
    }
  };
  const bounded = truncate === undefined ? counted : within(truncate, counted, deps.logger);
  return mode === 'batch'
    ? new BatchSink(bounded, batch, deps)
    : new BlockingSink(bounded, mode === 'blocking-strict', deps.logger);
}

/** Keeps events and batches within their limits: large events lose their bodies first, then batches are split. */
function within({ eventBytesMax, batchBytesMax }: TruncateOptions, send: Send, logger: Logger): Send {
  return async (events) => {
    let part: AuditEvent[] = [];
    let bytes = 0;
    for (const event of events) {
      const short = truncated(event, eventBytesMax);
      if (short === undefined) {
        eventsLost.add(['truncate']);
        logger.error({ auditId: event.auditID }, 'audit event dropped: too large even without bodies');
        continue;
      }
      const size = eventBytes(short);
      if (part.length > 0 && bytes + size > batchBytesMax) {
        await send(part);
        part = [];
        bytes = 0;
      }
      part.push(short);
      bytes += size;
    }
    if (part.length > 0) await send(part);
  };
}
