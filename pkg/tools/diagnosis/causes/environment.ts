import { relatedResources } from '../model/related.ts';
import { similarName } from '../model/similar-name.ts';
import { patchTemplateCommand, restartCommand } from '../rules/commands.ts';

import { codeList, timeOf } from '../rules/problem.ts';
import { serviceAt } from './destinations.ts';
import { firstCause, type Cause, type Failure, type Join } from './failure.ts';
import { mountedFiles, mountsOf, referenceName, sourcesOf } from './mounts.ts';
import { brokenResolver } from './names.ts';
import type { Symptom } from './symptoms.ts';
import {
  effectiveVariables,
  environmentOf,
  flawed,
  variableName,
  type Environment,
  type Variable,
} from './variables.ts';

const referencePattern = /\$\(([A-Za-z_][\w.-]*)\)|\$\{([A-Za-z_]\w*)\}|\$([A-Z][A-Z0-9_]+)/g;

/** Explains a reference in a variable's value that the kubelet leaves as it is. */
export function literalReference(variable: Variable, { variables }: Environment, line?: string): Cause | undefined {
  for (const [reference, inParentheses, inBraces, bare] of variable.text?.matchAll(referencePattern) ?? []) {
    const name = inParentheses ?? inBraces ?? bare ?? '';
    const isDefined = variables.some((one) => one.name === name);
    if (line === undefined ? !isDefined : !line.toLowerCase().includes(reference.toLowerCase())) continue;
    const literal = `The value of ${variableName(variable)} keeps \`${reference}\` as text`;
    if (variable.source !== undefined)
      return {
        details: `${literal}, because the values of a ConfigMap are never expanded. Build the value in \`env\`.`,
      };
    if (inParentheses === undefined)
      return {
        details: `${literal}, because Kubernetes expands only the form \`$(${name})\`, for variables that the pod defines.`,
      };
    if (isDefined)
      return {
        details: `${literal}, because \`${name}\` is defined after it. Move \`${name}\` before \`${variable.name}\` in \`env\`.`,
      };
    return { details: `${literal}, because the pod's spec defines no \`${name}\`.` };
  }
  return undefined;
}

/** The kubelet sets `NAME_PORT=tcp://IP:PORT` for each Service, which many programs read as their own setting. */
function serviceLink({ line, variables }: Symptom, { view, workload, context }: Failure): Cause | undefined {
  if (view.pod.pod.spec?.enableServiceLinks === false) return undefined;
  const links = context.services
    .filter(({ service }) => service.metadata.namespace === workload.namespace && service.spec?.clusterIP !== 'None')
    .map(({ service }) => ({ service, prefix: `${service.metadata.name?.toUpperCase().replaceAll('-', '_')}_` }));
  const defined = environmentOf(view, context.related).variables.map(({ name }) => name);
  const candidates = links.filter(({ prefix }) => !defined.includes(`${prefix}PORT`));
  const isBadPort = /\bport\b/i.test(line) && /\bNaN\b|deprecated|'tcp:/.test(line);
  const link =
    candidates.find(
      ({ service, prefix }) =>
        line.includes(`tcp://${service.spec?.clusterIP}:`) ||
        (variables.includes(`${prefix}PORT`) && !/not set|required|missing/.test(line)) ||
        (isBadPort && [...variables, ...defined].some((name) => name.startsWith(prefix))),
    ) ?? (isBadPort && line.includes('tcp:') && candidates.length === 1 ? candidates[0] : undefined);
  return (
    link && {
      details: `Service \`${link.service.metadata.name}\` makes the kubelet set \`${link.prefix}PORT\` to a \`tcp://\` URL, which the application reads as its own setting. Set \`enableServiceLinks: false\`, or define the variable.`,
      suggestion: patchTemplateCommand(workload, { enableServiceLinks: false }),
    }
  );
}

/** Finds a variable with a URL where the program expects a host, or the reverse. */
function wrongAddressForm({ kind, line }: Symptom, environment: Environment, failure: Failure): Cause | undefined {
  const { context, workload } = failure;
  const ipv6 =
    /too many colons/.test(line) &&
    effectiveVariables(environment).find(
      ({ text = '' }) => /^[\da-f]*::[\da-f]*$/.test(text) && line.includes(`${text}:`),
    );
  if (ipv6)
    return {
      details: `The program appends a port to the IPv6 address in ${variableName(ipv6)}. Put the address in brackets.`,
    };
  const lacksScheme =
    /protocol scheme|(Missing|Invalid)Schema|no (scheme|protocol)|invalid ur[li]|first path segment|UR[LI] scheme|unsupported protocol|not absolute/i.test(
      line,
    );
  return firstCause(effectiveVariables(environment), (variable) => {
    const { name, text = '' } = variable;
    const [, scheme, host = '', port] = /^(\w+:\/\/)?([\w.-]+)(:\d+)?/.exec(text) ?? [];
    if (host === '' || !line.includes(text)) return undefined;
    if (lacksScheme && !scheme && /UR[LI]|ENDPOINT|HOST|ADDR/i.test(name))
      return { details: `The value of ${variableName(variable)} lacks a scheme, such as \`http://\`.` };
    const isLookedUp =
      kind === 'unresolved' &&
      /HOST|SERVER/i.test(name) &&
      !line.includes(`"${text}/`) &&
      !line.includes(`lookup ${host} `);
    return isLookedUp &&
      (scheme ?? port) &&
      serviceAt(host, workload.namespace, context.related) &&
      !brokenResolver(failure, true)
      ? {
          details: `The program looks up the whole value of ${variableName(variable)} as a host name. Remove the ${scheme ? 'scheme' : 'port'}.`,
        }
      : undefined;
  });
}

/** Finds a reference to a variable in a mounted file, which the error shows to be taken literally. */
function referenceInFile({ line }: Symptom, { view, context }: Failure): Cause | undefined {
  const name = /\$[{(](\w+)[})]|\$([A-Z]\w+)|unknown "(\w+)" variable/.exec(line)?.slice(1).find(Boolean);
  const pattern = new RegExp(`\\$[{(]?${name}\\b`, 'i');
  const file =
    name === undefined
      ? undefined
      : mountedFiles(view, context.related, 'ConfigMap').find(
          ({ text = '', path }) => pattern.test(text) && !text.startsWith('#!') && !/\.(sh|template)$/.test(path),
        );
  const reference = file?.text && pattern.exec(file.text)?.[0];
  return file && /[A-Z]/.test(reference ?? '') && !/placeholder|not set/.test(line)
    ? {
        details: `Key \`${file.key}\` of ${referenceName(file.source)} refers to the variable \`${reference?.replace(/\W/g, '')}\`, but Kubernetes expands no variables in files. Render the file at the start, for example with \`envsubst\`.`,
      }
    : undefined;
}

export function unsetVariable(
  name: string,
  environment: Environment,
  { view, context, workload }: Failure,
): Cause | undefined {
  const defined = effectiveVariables(environment);
  const own = defined.find((one) => one.name === name);
  if (own !== undefined) {
    const overrides = own.flaw === 'empty' && environment.variables.some((one) => one.name === name && one !== own);
    return overrides ? { details: `An empty ${variableName(own)} overrides an earlier definition.` } : flawed(own);
  }
  const absent = environment.variables.find((one) => one.name === name);
  if (absent !== undefined)
    return {
      details: `The source of ${variableName(absent)} does not exist. It is \`optional\`, so the pod starts without it.`,
    };
  // A name with dots is usually a key of a configuration file.
  // A name in lower case can be the key of any dictionary.
  if (/^[a-z_]+$/.test(name) && !defined.some((one) => one.name.toLowerCase() === name)) return undefined;
  if (!environment.isComplete || (name.includes('.') && mountedFiles(view, context.related, 'ConfigMap').length > 0))
    return undefined;
  const unset = `The pod's spec does not define \`${name}\` for this container.`;
  const assignment = new RegExp(`^(export )?${name} ?[=:]`, 'm');
  const file = defined.find(
    ({ text = '', source, key = '' }) => source && (assignment.test(text) || key.endsWith('.env')),
  );
  if (file?.source !== undefined)
    return {
      details: `${unset} Key \`${file.key}\` of ${referenceName(file.source)} holds a whole file, but \`envFrom\` needs one key for each variable. Create it with \`--from-env-file\`.`,
    };
  const similar = defined.find(
    (one) =>
      one.name ===
      similarName(
        name,
        defined.map((other) => other.name),
      ),
  );
  if (similar !== undefined) return { details: `${unset} It has the similar ${variableName(similar)}.` };
  const [missing] = environment.missing;
  if (missing !== undefined) return { details: `${unset} Its optional ${referenceName(missing)} does not exist.` };
  const mounted = mountedFiles(view, context.related).find(
    ({ key, text = '' }) => key === name || assignment.test(text),
  );
  if (mounted !== undefined)
    return {
      details: `${unset} It is in the file \`${mounted.location}\`, but a volume sets no variables. Use \`env\` or \`envFrom\`.`,
    };
  const { containers = [], initContainers = [] } = view.pod.pod.spec ?? {};
  const other = [...containers, ...initContainers].find((spec) =>
    environmentOf({ spec, pod: view.pod }, context.related).variables.some((one) => one.name === name),
  );
  if (other !== undefined)
    return { details: `${unset} Only container \`${other.name}\` has it, and containers share no variables.` };
  const holder = defined
    .flatMap(({ source }) => source ?? [])
    .find((source) => {
      const data = context.related.data(workload.namespace, source);
      return typeof data === 'object' && data.entries.has(name);
    });
  if (holder !== undefined)
    return {
      details: `${unset} ${referenceName(holder)} has that key, but no entry of \`env\` with this name refers to it.`,
    };
  const service = /^(\w+)_SERVICE_(HOST|PORT)$/.exec(name)?.[1]?.toLowerCase().replaceAll('_', '-');
  if (
    service === undefined ||
    typeof context.related.get(relatedResources.services, workload.namespace, service) !== 'object'
  )
    return {
      details: `${unset} If image \`${view.spec.image}\` and its command are the intended ones, add it to \`env\`.`,
      mayBeIntended: true,
    };
  return {
    details: `The kubelet sets \`${name}\` only with \`enableServiceLinks\`, for a Service with a cluster IP that existed when the container started. Use the DNS name \`${service}\`.`,
  };
}

/** Finds the variable whose name or value an error quotes. */
function quotedVariable({ line, variables, kind }: Symptom, environment: Environment): Cause | undefined {
  return firstCause(effectiveVariables(environment), (variable) => {
    const value = variable.text?.trim().replace(/^["']|["']$/g, '') ?? '';
    // An error that repeats `${NAME}` is about the reference, not about the value.
    const isNamed = variables.includes(variable.name) && !new RegExp(`\\$[({]?${variable.name}\\b`).test(line);
    const isQuoted =
      (value.length >= 3 && line.includes(value)) ||
      (variable.flaw === 'quoted' &&
        (/(ENOTFOUND|lookup) "/.test(line) ? line.includes(`"${value}"`) : / ["'](-\S+)?$/.test(line)));
    if (!isNamed && !isQuoted) return undefined;
    if (variable.flaw !== undefined && (variable.flaw !== 'base64' || kind === 'invalid')) return flawed(variable);
    const overridden = environment.variables.find((one) => one.name === variable.name && one.text !== variable.text);
    if (overridden !== undefined)
      return {
        details: `\`${variable.name}\` is defined twice, and the last definition overrides ${variableName(overridden)}.`,
        isGuess: true,
      };
    if (kind !== 'invalid' || !isNamed) return undefined;
    return { details: `The error is about the value of ${variableName(variable)}.` };
  });
}

/** An error about an empty value cannot quote it, so it is explained only if a single variable is empty. */
function emptyNumber({ line }: Symptom, environment: Environment): Cause | undefined {
  const [only, ...others] = effectiveVariables(environment).filter(({ flaw }) => flaw === 'empty');
  return only && others.length === 0 && /(base 10:|parsing|input string:|float:) (''|"")/.test(line)
    ? flawed(only)
    : undefined;
}

function unknownContainer({ line }: Symptom, { view }: Failure): Cause | undefined {
  const name = /container (\S+) not found/.exec(line)?.[1];
  const variable = name && view.spec.env?.find(({ valueFrom }) => valueFrom?.resourceFieldRef?.containerName === name);
  return variable
    ? {
        details: `The \`resourceFieldRef\` of \`${variable.name}\` names container \`${name}\`, which the pod does not have.`,
      }
    : undefined;
}

/** Joins the variables and values of an error with the container's environment. */
export const environmentCause: Join = (symptom, failure) => {
  const { kind, line, variables } = symptom;
  const environment = environmentOf(failure.view, failure.context.related);
  const steps = [
    () => firstCause(effectiveVariables(environment), (one) => literalReference(one, environment, line)),
    () => referenceInFile(symptom, failure),
    () => (['invalid', 'unresolved', 'unset', 'denied'].includes(kind) ? serviceLink(symptom, failure) : undefined),
    () => wrongAddressForm(symptom, environment, failure),
    () => (kind === 'unset' ? firstCause(variables, (name) => unsetVariable(name, environment, failure)) : undefined),
    () => quotedVariable(symptom, environment),
    () => emptyNumber(symptom, environment),
    () => unknownContainer(symptom, failure),
  ];
  return firstCause(steps, (step) => step());
};

/** Finds a ConfigMap or Secret that changed after a running container took its variables or `subPath` files from it. */
export function outdatedConfiguration({ view, context, workload }: Failure, kind?: 'ConfigMap'): Cause | undefined {
  const startedAt = timeOf(view.status.state?.running?.startedAt);
  if (startedAt === undefined) return undefined;
  const source = [
    ...environmentOf(view, context.related, kind).variables.flatMap((one) => one.source ?? []),
    ...mountsOf(view).flatMap(({ mount, volume }) => (mount.subPath ? sourcesOf(volume) : [])),
  ].find((one) => {
    const data = one.kind === (kind ?? one.kind) ? context.related.data(workload.namespace, one) : undefined;
    return typeof data === 'object' && (data.writtenAt ?? 0) > startedAt;
  });
  return (
    source && {
      details: `${referenceName(source)} changed after the container started. Variables and \`subPath\` mounts are updated only by a restart.`,
      suggestion: restartCommand(workload),
    }
  );
}

/** Returns the likely accidents in a container's environment, whether or not an error mentions them. */
export function environmentOddities({ view, context }: Failure): readonly Cause[] {
  const environment = environmentOf(view, context.related);
  return effectiveVariables(environment).flatMap(
    (one) =>
      literalReference(one, environment) ??
      (one.flaw === 'newline' || one.flaw === 'whitespace' || one.flaw === 'quoted' ? flawed(one) : undefined) ??
      [],
  );
}

/** Finds settings that a container lacks, although another container of the same program has them. */
export function unsharedVariables({ view, context }: Failure): Cause | undefined {
  const namesOf = (spec: typeof view.spec): readonly string[] =>
    environmentOf({ spec, pod: view.pod }, context.related).variables.map(({ name }) => name);
  const own = namesOf(view.spec);
  const prefixOf = (name: string): string => name.split('_')[0] ?? '';
  return firstCause(view.isInit ? (view.pod.pod.spec?.containers ?? []) : [], (other) => {
    const lacking = namesOf(other).filter(
      (name) => !own.includes(name) && own.some((one) => prefixOf(one) === prefixOf(name)),
    );
    return lacking.length === 0 || other.image !== view.spec.image
      ? undefined
      : {
          details: `Container \`${other.name}\` has the same image and sets ${codeList(lacking.slice(0, 5))}, which this one lacks.`,
        };
  });
}
