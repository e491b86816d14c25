import type { EnvVar } from '../../../generated/types/core-v1.ts';
import { isMasked } from '../../history/value-mask.ts';
import { entryOf, type DataEntry, type DataReference, type Flaw, type Related } from '../model/related.ts';
import type { Cause } from './failure.ts';
import { referenceName, type ContainerSpec } from './mounts.ts';

/** An environment variable. Its text is undefined if it is unknown or comes from a Secret. */
export interface Variable extends DataEntry {
  readonly name: string;
  readonly source?: DataReference;
  readonly key?: string;
  /** True if it is not set, because its optional source is missing. */
  readonly isAbsent?: boolean;
}

export interface Environment {
  /** In the order of definition. A later variable overrides an earlier one of the same name. */
  readonly variables: readonly Variable[];
  /** False if an `envFrom` source could not be read. */
  readonly isComplete: boolean;
  /** The optional `envFrom` sources that do not exist. */
  readonly missing: readonly DataReference[];
}

const expandedCharsMax = 10_000;

/** Replaces the `$(NAME)` references that the kubelet replaces. An unknown value becomes `$_`. */
export function expanded(text: string, variables: readonly Variable[]): string {
  return text
    .slice(0, expandedCharsMax)
    .replace(/\$\$|\$\(([\w.-]+)\)/g, (whole, name?: string) => {
      const variable = variables.findLast((one) => one.name === name && !one.isAbsent);
      return variable === undefined ? whole : (variable.text?.slice(0, 1000) ?? '$_');
    })
    .slice(0, expandedCharsMax);
}

function variableOf({ name, value = '', valueFrom }: EnvVar, earlier: readonly Variable[], read: Reader): Variable {
  const unknown = { name, text: undefined, flaw: undefined };
  if (isMasked(value)) return unknown;
  if (valueFrom === undefined) {
    const text = expanded(value, earlier);
    return text.includes('$_') ? { name, text, flaw: entryOf(value).flaw } : { name, ...entryOf(text) };
  }
  const { secretKeyRef, configMapKeyRef } = valueFrom;
  const reference = secretKeyRef ?? configMapKeyRef;
  if (reference === undefined) return unknown;
  const source = { kind: secretKeyRef ? 'Secret' : 'ConfigMap', name: reference.name ?? '' } as const;
  const data = read(source);
  const entry = typeof data === 'object' ? data.entries.get(reference.key) : undefined;
  return { ...unknown, ...entry, source, key: reference.key, isAbsent: data !== undefined && entry === undefined };
}

type Reader = (reference: DataReference) => ReturnType<Related['data']>;

/** Returns a container's variables. With `kind`, only the sources of that kind are read. */
export function environmentOf({ spec, pod }: ContainerSpec, related: Related, kind?: 'ConfigMap'): Environment {
  const read: Reader = (reference) =>
    reference.kind === (kind ?? reference.kind) ? related.data(pod.pod.metadata.namespace ?? '', reference) : undefined;
  const variables: Variable[] = [];
  const missing: DataReference[] = [];
  let isComplete = true;
  for (const { prefix = '', configMapRef, secretRef } of spec.envFrom ?? []) {
    const source = { kind: secretRef ? 'Secret' : 'ConfigMap', name: (secretRef ?? configMapRef)?.name ?? '' } as const;
    const data = read(source);
    if (data === undefined) isComplete = false;
    else if (data === 'missing') missing.push(source);
    else for (const [key, entry] of data.entries) variables.push({ ...entry, name: prefix + key, source, key });
  }
  for (const one of spec.env ?? []) variables.push(variableOf(one, variables, read));
  return { variables, isComplete, missing };
}

/** Returns the variables that no later one overrides. */
export const effectiveVariables = ({ variables }: Environment): readonly Variable[] => [
  ...new Map(variables.filter(({ isAbsent }) => !isAbsent).map((one) => [one.name, one])).values(),
];

/** Names a variable with the origin of its value. */
export const variableName = ({ name, source, key }: Variable): string =>
  `variable \`${name}\`${source === undefined ? '' : ` (key \`${key}\` of ${referenceName(source)})`}`;

export const flaws: Readonly<Record<Flaw, string>> = {
  empty: 'is empty.',
  newline: 'ends with a newline. Create it with `printf` or `echo -n`, or use `|-` in YAML.',
  whitespace: 'starts or ends with a space.',
  quoted: 'includes its quotation marks.',
  base64: 'is still base64 after decoding. Encode it once in `data`, or not at all in `stringData`.',
  binary: 'is not text. A value in the `data` of a Secret must be base64, so use `stringData` for plain text.',
  template: 'contains a template expression that was not rendered.',
  unescaped: 'is a URL whose password has characters that must be percent-encoded, such as `@` or `#`.',
};

export const flawed = (variable: Variable): Cause | undefined =>
  variable.flaw && { details: `The value of ${variableName(variable)} ${flaws[variable.flaw]}` };
