import { unsetVariable } from './environment.ts';
import { firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { codeOf } from './mounts.ts';
import { environmentOf } from './variables.ts';

/** Variables that shells, runtimes and the kubelet set. */
const presetVariable =
  /^(HOME|HOSTNAME|PATH|PWD|USER|UID|RANDOM|SHELL|IFS|SECONDS|KUBERNETES_\w+|\w+_(SERVICE_HOST|SERVICE_PORT|HOME))$/;

/** Matches a variable that a script reads without a default. */
const reading =
  /\$\{([A-Z]\w+)\}|\$([A-Z]\w+)|process\.env\.([A-Z]\w+)\b(?! ?(?:\|\||\?\?))|(?:getenv\(|environ\.get\(|environ\[|ENV\[)["'](\w+)["'][)\]](?! or )/g;

/** Finds a variable that the container's script uses, but that is empty or not in its spec. The image may set it. */
export function unsetInScript(failure: Failure): Cause | undefined {
  const { view, context } = failure;
  const code = codeOf(view, context.related);
  const names = [...new Set([...code.matchAll(reading)].map((match) => match.slice(1).find(Boolean) ?? ''))]
    .filter((name) => !presetVariable.test(name))
    .slice(0, 20)
    .filter((name) => !new RegExp(`\\b${name}(=| in )|read .{0,80}\\b${name}\\b|-[nz] "?\\$\\{?${name}\\b`).test(code));
  const referenced = [...code.matchAll(/\$\((\w+)\)/g)].map(([, name]) => name);
  const environment = environmentOf(view, context.related);
  const empty = environment.variables
    .filter(({ name, flaw }) => flaw === 'empty' && referenced.includes(name))
    .map(({ name }) => name);
  return firstCause([...names, ...empty], (name) => {
    const own = environment.variables.findLast((one) => one.name === name);
    const cause =
      own === undefined || own.isAbsent || own.flaw === 'empty' ? unsetVariable(name, environment, failure) : undefined;
    return cause && { ...cause, details: `The command uses \`${name}\`. ${cause.details}` };
  });
}

/** The ways in which runtimes complain about an absent value, without naming it. */
const absentValue =
  /ENOTFOUND undefined|[Rr]eceived (type \w+ \()?(undefined|NaN)|NoneType|\bNone\b|bad address ''|no host (part|given|supplied)|(wrong number of|requires an|needs an) argument|invalid (port|number):? ?(''|"")/;

export const absentValueCause: Join = ({ line }, failure) =>
  absentValue.test(line) ? unsetInScript(failure) : undefined;
