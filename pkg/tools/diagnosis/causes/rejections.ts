import { relatedResources } from '../model/related.ts';
import { lookalike } from '../rules/lookalike.ts';
import { codeList } from '../rules/problem.ts';
import { commandOf, firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { settingOf } from './origins.ts';
import { effectiveVariables, environmentOf, variableName } from './variables.ts';

const token = /[`'"(]?([\w$@/:.-]{2,200}?)[`'")]?/.source;
const quoted = /[`'"(]([^\s`'"()]{2,200})[`'")]/.source;

/** The ways in which programs say that they do not accept a word, which each pattern captures. */
const rejections = [
  `(?:unknown|unrecognized|unsupported|undefined|unexpected|invalid|illegal|bad|no such)(?: [a-z]+){0,3}:? ${quoted}`,
  `(?:unknown|unrecognized|unsupported|invalid|illegal|bad|not defined)(?: [a-z]+){0,3}: ${token}(?:[\\s,=]|$)`,
  `(?:pars(?:e|ing)|convert|for input string:|with base 10:)(?: [a-z]+){0,2} ${quoted}`,
  `${quoted}:? (?:does not exist|(?:is |was )?not (?:found|valid|a valid|supported|recognized|allowed)|(?:is )?too long|is invalid)`,
  `\\b(?:field|key|option|property|setting) ${token} (?:is )?not (?:found|supported|recognized|allowed)`,
].map((pattern) => new RegExp(pattern, 'gi'));

const rejectedWords = (line: string): readonly string[] =>
  rejections.flatMap((pattern) => [...line.matchAll(pattern)].map(([, word = '']) => word));

function rejectedFlag(line: string, failure: Failure): Cause | undefined {
  if (!/(unknown|unrecognized|invalid|illegal|no such)( \w+)? (flag|option|argument)|flag provided but not/i.test(line))
    return undefined;
  const name = /[\s'"`](--?[a-z][\w.-]*)/i.exec(line)?.[1];
  if (name === undefined) return undefined;
  const bare = (word: string): string => word.replace(/^-+|[= ].*/g, '');
  const words = commandOf(failure).filter((word) => word.startsWith('-'));
  // A parser for `--name` reads `-name` as the short flag `-n`.
  const short = name.length === 2 ? words.find((word) => word.startsWith(name) && !word.includes(' ')) : undefined;
  const flag = words.find((word) => bare(word) === bare(name)) ?? short;
  if (flag === undefined) return undefined;
  const remark = bare(flag) === bare(name) ? '' : ' It reads one dash as short flags, so a long flag needs two.';
  return {
    details: `The program in image \`${failure.view.spec.image}\` does not accept the flag \`${flag.split(/[= ]/)[0]}\` in \`args\`.${remark}`,
  };
}

/** Checks an object that the program could not get from the API server. */
function missingObject(line: string, { workload: { namespace }, context: { related } }: Failure): Cause | undefined {
  const [, resource = '', name] = /\b(configmap|secret|service)s? "([\w.-]+)" not found/i.exec(line) ?? [];
  if (name === undefined) return undefined;
  if (/^service/i.test(resource))
    return related.get(relatedResources.services, namespace, name) === 'missing'
      ? { details: `Namespace \`${namespace}\` has no Service \`${name}\`.` }
      : undefined;
  const kind = /^secret/i.test(resource) ? 'Secret' : 'ConfigMap';
  const found = related.find(kind, { namespace, name });
  if (found === undefined) return undefined;
  if (found.length === 0)
    return {
      details:
        `Namespace \`${namespace}\` has no ${kind} \`${name}\`. ${lookalike({ kind, name }, namespace, related)?.en ?? ''}`.trim(),
    };
  const labels = codeList(
    Object.entries(found[0]?.labels ?? {})
      .slice(0, 5)
      .map((pair) => pair.join('=')),
  );
  return {
    details: `${kind} \`${name}\` exists in this namespace, so the program looks in another one, or selects it by labels. It has ${labels || 'none'}.`,
  };
}

/** Finds an option of a runtime, in a variable such as `JAVA_OPTS`, that the error names. */
function rejectedOption(line: string, { view, context }: Failure): Cause | undefined {
  if (!/unrecognized|invalid|bad option|not allowed|larger value/i.test(line)) return undefined;
  return firstCause(effectiveVariables(environmentOf(view, context.related, 'ConfigMap')), (variable) => {
    const option = variable.text
      ?.split(/\s+/)
      .find(
        (word) =>
          /^-\S{4}/.test(word) &&
          (line.includes(word.replace(/^-XX:[+-]?/, '')) || (/initial heap/i.test(line) && word.startsWith('-Xms'))),
      );
    return option === undefined
      ? undefined
      : { details: `It rejects \`${option}\`, which is set in ${variableName(variable)}.` };
  });
}

/** Finds a variable or argument whose whole value a rejection repeats. */
function repeatedValue(line: string, failure: Failure): Cause | undefined {
  if (!/unknown|invalid|unsupported|unrecognized|illegal|malformed|missing port|not (a )?valid/i.test(line))
    return undefined;
  const words = line.split(/[\s'"`,()[\]]+/).map((word) => word.replace(/[:.]$/, ''));
  const variable = effectiveVariables(environmentOf(failure.view, failure.context.related, 'ConfigMap')).find(
    // A plain word may just be the name of the program or a log level.
    ({ text = '' }) => text.length > 3 && /[\d/:]/.test(text) && !text.startsWith('/') && words.includes(text),
  );
  return variable && { details: `It rejects \`${variable.text}\`, which is set in ${variableName(variable)}.` };
}

function kernelSetting(line: string, { view }: Failure): Cause | undefined {
  const name = /\b((?:vm|fs|kernel|net)\.[a-z0-9_]+(?:\.[a-z0-9_]+){0,3})\b(?![:(])/.exec(line)?.[1];
  if (name === undefined || !/too (low|small|high)|at least|must be|increase|sysctl/i.test(line)) return undefined;
  const isNamespaced = /^(net\.|kernel\.(shm|msg|sem)|fs\.mqueue)/.test(name) && !view.pod.pod.spec?.hostNetwork;
  return {
    details: isNamespaced
      ? `It needs the sysctl \`${name}\`, which only a privileged container can write. Set it in the pod's \`securityContext.sysctls\`.`
      : `It needs the sysctl \`${name}\`, which belongs to the node. Set it there, or in a privileged init container. For a rootless cluster, set it on the host.`,
  };
}

/** Joins the flag, value or name that an error rejects with the place that sets it. */
export const rejectionCause: Join = ({ kind, line: raw }, failure) => {
  if (kind === 'read-only' || kind === 'denied') return kernelSetting(raw, failure);
  if (kind !== 'invalid' && kind !== 'not-found' && kind !== 'unset') return undefined;
  const line = raw.replaceAll('\\"', '"');
  return (
    rejectedFlag(line, failure) ??
    rejectedOption(line, failure) ??
    missingObject(line, failure) ??
    kernelSetting(line, failure) ??
    firstCause(rejectedWords(line), (word) => {
      const origin = word.startsWith('/') ? undefined : settingOf(word, failure);
      const verb = /not (exist|found)/.test(line) && !/field|key|option/.test(line) ? 'does not find' : 'rejects';
      return origin === undefined ? undefined : { details: `It ${verb} \`${word}\`, which is set in ${origin}.` };
    }) ??
    repeatedValue(line, failure)
  );
};
