import type { JsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';

/** An audit.k8s.io/v1 Event with its fields in output order. Immutable. */
export type AuditEvent = JsonObject & {
  readonly level: string;
  readonly auditID: string;
  readonly stage: string;
  readonly requestURI: string;
  readonly verb: string;
  readonly user: JsonObject & { readonly username?: string; readonly groups?: readonly string[] };
  readonly impersonatedUser?: JsonObject & { readonly username?: string; readonly groups?: readonly string[] };
  readonly sourceIPs?: readonly string[];
  readonly userAgent?: string;
  readonly objectRef?: JsonObject & { readonly namespace?: string };
  readonly responseStatus?: JsonObject & { readonly code?: number };
  readonly requestReceivedTimestamp: string;
  readonly stageTimestamp: string;
  readonly annotations?: Readonly<Record<string, string>>;
};

/** A destination of audit events: the log file or a webhook. */
export interface AuditSink {
  /**
   * Resolves when the request may continue; in blocking modes that is when the event has been written. Rejects in
   * blocking-strict mode only.
   */
  record(event: AuditEvent): Promise<void>;
  /** Flushes the buffered events and closes the sink. */
  close(): Promise<void>;
}

function quoted(list: readonly string[]): string {
  return list.map((item) => JSON.stringify(item)).join(',');
}

/** Formats the event as one line, for --audit-log-format=legacy. */
export function legacyLine(event: AuditEvent): string {
  const { user, impersonatedUser } = event;
  const name = user.username ?? '';
  const groups = name !== '' && (user.groups ?? []).length > 0 ? quoted(user.groups ?? []) : '<none>';
  const asGroups = impersonatedUser?.groups === undefined ? '<lookup>' : quoted(impersonatedUser.groups);
  const fields: readonly (readonly [string, string])[] = [
    ['id', JSON.stringify(event.auditID)],
    ['stage', JSON.stringify(event.stage)],
    ['ip', JSON.stringify(event.sourceIPs?.[0] ?? '<unknown>')],
    ['method', JSON.stringify(event.verb)],
    ['user', JSON.stringify(name === '' ? '<none>' : name)],
    ['groups', JSON.stringify(groups)],
    ['as', JSON.stringify(impersonatedUser?.username ?? '<self>')],
    ['asgroups', JSON.stringify(asGroups)],
    ['user-agent', JSON.stringify(event.userAgent ?? '')],
    ['namespace', JSON.stringify(event.objectRef?.namespace ?? '<none>')],
    ['uri', JSON.stringify(event.requestURI)],
    ['response', `"${event.responseStatus?.code ?? '<deferred>'}"`],
  ];
  return `${event.requestReceivedTimestamp} AUDIT: ${fields.map(([key, value]) => `${key}=${value}`).join(' ')}\n`;
}

export interface TruncateOptions {
  readonly eventBytesMax: number;
  readonly batchBytesMax: number;
}

/**
 * Returns the event within the limit: without its bodies when it is too large, and with an annotation that says so;
 * undefined when it is still too large.
 */
export function truncated(event: AuditEvent, bytesMax: number): AuditEvent | undefined {
  if (eventBytes(event) <= bytesMax) return event;
  const { requestObject: _, responseObject: __, ...rest } = event;
  const short = { ...rest, annotations: { ...event.annotations, 'audit.k8s.io/truncated': 'true' } } as AuditEvent;
  return eventBytes(short) <= bytesMax ? short : undefined;
}

export function eventBytes(event: AuditEvent): number {
  return Buffer.byteLength(jsonText(event));
}
