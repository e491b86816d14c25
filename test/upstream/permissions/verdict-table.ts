import { formNames, isSent, type FormName, type Place } from './requests.ts';
import { requesters } from './users.ts';
import type { Verdict } from './verdict.ts';

/** One server's verdicts: for each path and request form, one letter per user. */
export type Answers = ReadonlyMap<string, Readonly<Record<FormName, string>>>;

const codes = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/**
 * Writes one line per path with two letters for each form; a table before them says which verdicts the letters stand for:
 *
 *   Ab = ddaaddd
 *   /api/v1/pods AbAbCd...
 */
export function writeAnswers(answers: Answers): string {
  const table = new Map<string, string>();
  const codeOf = (verdicts: string): string => {
    let code = table.get(verdicts);
    if (code === undefined) {
      const number = table.size;
      code = `${codes[Math.floor(number / codes.length)] ?? '?'}${codes[number % codes.length] ?? '?'}`;
      table.set(verdicts, code);
    }
    return code;
  };
  const lines = [...answers].map(([path, row]) => `${path} ${formNames.map((form) => codeOf(row[form])).join('')}`);
  return [
    `# askers: ${requesters.map(({ as }) => as).join(', ')}`,
    `# forms: ${formNames.join(', ')}`,
    ...[...table].map(([verdicts, code]) => `${code} = ${verdicts}`),
    ...lines,
    '',
  ].join('\n');
}

export function readAnswers(text: string): Answers {
  const table = new Map<string, string>();
  const answers = new Map<string, Readonly<Record<FormName, string>>>();
  for (const line of text.split('\n')) {
    const entry = /^(\w\w) = ([\w-]+)$/.exec(line);
    if (entry !== null) table.set(entry[1] as string, entry[2] as string);
    if (!line.startsWith('/')) continue;
    const [path = '', row = ''] = line.split(' ');
    const verdicts = formNames.map((form, i) => [form, table.get(row.slice(2 * i, 2 * i + 2)) ?? '']);
    answers.set(path, Object.fromEntries(verdicts) as Record<FormName, string>);
  }
  return answers;
}

const notSent = '-';

/** Collects the verdicts for every path, form and user, with at most `atOnce` requests in flight. */
export async function collect(
  places: readonly Place[],
  send: (place: Place, form: FormName, requester: number) => Promise<Verdict>,
  atOnce: number,
): Promise<Answers> {
  const answers = new Map(places.map(({ path }) => [path, {} as Record<FormName, string>]));
  const rest = places.flatMap((place) => formNames.map((form) => [place, form] as const)).values();
  const worker = async (): Promise<void> => {
    for (const [place, form] of rest) {
      const verdicts = requesters.map((_, requester) =>
        isSent(place, form, requester, requesters.length) ? send(place, form, requester) : notSent,
      );
      (answers.get(place.path) as Record<FormName, string>)[form] = (await Promise.all(verdicts)).join('');
    }
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
  return answers;
}
