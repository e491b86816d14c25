import { commandOf, firstCause, type Cause, type Failure } from './failure.ts';
import { isLoopback } from './listeners.ts';
import { mountedFiles, referenceName } from './mounts.ts';
import type { Symptom } from './symptoms.ts';
import { effectiveVariables, environmentOf, variableName } from './variables.ts';

const wordPattern = (word: string): RegExp => new RegExp(`(?<![\\w.-])${word.replace(/\W/g, '\\$&')}(?![\\w-]|\\.\\w)`);

/** Scripts contain the messages that they print, so only their flags and addresses are settings. */
const isScript = (word: string): boolean => /[;&|\n]/.test(word);

/** Names the variable, argument or line of a mounted file that contains a text as a whole word. */
export const originOf = (value: string, failure: Failure): string | undefined =>
  settingOf(value, failure) ?? find(value, failure, 'include');

/** Like `originOf`, but ignores scripts. */
export const settingOf = (value: string, failure: Failure): string | undefined => find(value, failure, 'skip');

function find(value: string, failure: Failure, scripts: 'include' | 'skip'): string | undefined {
  const { view, context, handler } = failure;
  const pattern = wordPattern(value);
  const variables = effectiveVariables(environmentOf(view, context.related, 'ConfigMap'));
  const variable =
    variables.find(({ text }) => text === value) ?? variables.find(({ text = '' }) => pattern.test(text));
  if (variable !== undefined) return variableName(variable);
  if (commandOf(failure).some((word) => pattern.test(word) && (scripts === 'include' || !isScript(word))))
    return `the ${handler ? `\`${handler.field}\`` : 'command'}`;
  for (const { text = '', key, source } of mountedFiles(view, context.related, 'ConfigMap')) {
    if (!text.includes(value) || (scripts === 'skip' && (text.startsWith('#!') || key.endsWith('.sh')))) continue;
    const index = text.split('\n').findIndex((line) => !/^\s*#/.test(line) && pattern.test(line));
    if (index >= 0) return `line ${index + 1} of key \`${key}\` of ${referenceName(source)}`;
  }
  return undefined;
}

/** Says where the spec sets something that an error mentions. That is where to look, but it is not a cause. */
export function originNote({ kind, addresses, paths }: Symptom, failure: Failure): Cause | undefined {
  const hosts = addresses.map(({ host }) => host).filter((host) => !isLoopback(host));
  return firstCause(kind === 'invalid' ? [] : [...hosts, ...paths], (value) => {
    const origin = originOf(value, failure);
    return origin === undefined ? undefined : { details: `\`${value}\` is set in ${origin}.`, isGuess: true };
  });
}
