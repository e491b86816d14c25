/** Replaces the values that a server chooses with placeholders, and back. A placeholder is valid where its value is. */

interface Choice {
  readonly pattern: RegExp;
  /** `index` counts the distinct values of one response. */
  readonly placeholder: (index: number) => string;
}

export const storedVersion = '<resourceVersion>';
/** The resourceVersion of the first object that a case has written. */
export const firstVersion = '<firstVersion>';
export const continueToken = '<continue>';
export const storedUid = '00000000-0000-4000-8000-000000000000';

/** Later requests can refer to these. */
const choices: readonly Choice[] = [
  { pattern: /(?<="resourceVersion":")\d+(?=")/g, placeholder: () => storedVersion },
  { pattern: /(?<="continue":")[\w-]+/g, placeholder: () => continueToken },
  { pattern: /[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[\da-f]{4}-[\da-f]{12}/g, placeholder: () => storedUid },
  { pattern: /10\.96\.\d+\.\d+/g, placeholder: () => '10.96.111.111' },
  { pattern: /(?<=[nN]odePort\\?":|\d:)3[0-2]\d{3}\b/g, placeholder: (index) => String(39_000 + index) },
  { pattern: /kube-api-access-\w{5}/g, placeholder: () => 'kube-api-access-xxxxx' },
];

const placeholders = new RegExp(
  [
    storedVersion,
    firstVersion,
    continueToken,
    storedUid,
    '10\\.96\\.111\\.111',
    '\\b390\\d\\d\\b',
    'kube-api-access-xxxxx',
  ].join('|'),
  'g',
);

/** The generators use no year after 2024. */
const currentTime = /20(?:2[5-9]|[3-9]\d)-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z/g;

export interface Normalized {
  readonly text: string;
  /** The first value of each placeholder. */
  readonly values: ReadonlyMap<string, string>;
}

export function withPlaceholders(response: string): Normalized {
  const values = new Map<string, string>();
  let text = response.replace(currentTime, (_, fraction) => `2020-01-01T00:00:00${fraction ? '.000000' : ''}Z`);
  for (const { pattern, placeholder } of choices) {
    const found: string[] = [];
    text = text.replace(pattern, (value) => {
      if (!found.includes(value)) found.push(value);
      const name = placeholder(found.indexOf(value));
      if (!values.has(name)) values.set(name, value);
      return name;
    });
  }
  return { text, values };
}

export function withValues(request: string, values: ReadonlyMap<string, string>): string {
  return request.replace(placeholders, (name) => values.get(name) ?? name);
}

const timeField = new RegExp(`"(\\w+)":"(${currentTime.source})"`, 'g');

/**
 * Returns the largest distance from the present of each field's times, such as 30 for a deletion with a grace period.
 * All times between `startMs` and `nowMs` count as the present.
 */
export function timeOffsets(response: string, startMs: number, nowMs: number): Readonly<Record<string, number>> {
  const offsets: Record<string, number> = {};
  for (const [, field = '', time = ''] of response.matchAll(timeField)) {
    const timeMs = Date.parse(time);
    const seconds = Math.round((timeMs - Math.min(Math.max(timeMs, startMs), nowMs)) / 1000);
    if (Math.abs(seconds) >= Math.abs(offsets[field] ?? 0)) offsets[field] = seconds;
  }
  return offsets;
}
