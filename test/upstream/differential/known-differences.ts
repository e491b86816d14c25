import { at } from '../../../pkg/api/behavior.ts';
import { jsonText } from '../../../pkg/base/json-text.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import type { KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { findKnown, type KnownDifference } from '../known-difference.ts';
import type { Difference } from './compare.ts';
import {
  accepted,
  anyOf,
  matches,
  nothing,
  onEitherSide,
  type AnswerTexts,
  type ObservedDifference,
} from './difference-patterns.ts';
import type { Step } from './step.ts';
import { withReadablePatches } from './webhook.ts';

const zeroTimeField = /(\w+)\\*"(?:,"value")?:\\*"0001-01-01T00:00:00/g;

/** The difference must name the field with the zero time, or be a side effect of the request that changes that field. */
function followsFromZeroTime({ difference, steps, response = '' }: ObservedDifference): boolean {
  const fieldsOf = (text = ''): readonly string[] => [...text.matchAll(zeroTimeField)].map(([, field = '']) => field);
  const fields = fieldsOf(steps.join());
  // The errors of events.k8s.io call a field such as deprecatedFirstTimestamp by its name in core/v1.
  const coreName = (field: string): string =>
    field.replace(/^deprecated(\w)/, (_, initial: string) => initial.toLowerCase());
  const isNamed = (field: string): boolean => new RegExp(`\\b(${field}|${coreName(field)})\\b`).test(difference);
  if (fields.some(isNamed)) return true;
  const isInvolved = fieldsOf(steps.at(-1)).length > 0 || fields.some((field) => response.includes(`"${field}":null`));
  return isInvolved && /^.*(metadata\.(generation|managedFields)|isWritten|event\.namespace)\b/.test(difference);
}

interface VersionedCrd {
  readonly body?: { readonly spec?: { readonly versions?: readonly JsonObject[] } };
}

function versionsOf(crd: string): readonly JsonObject[] {
  return (JSON.parse(crd) as VersionedCrd).body?.spec?.versions ?? [];
}

function hasListForString(schema: JsonValue | undefined, value: JsonValue | undefined): boolean {
  if (!isJsonObject(schema)) return false;
  if (Array.isArray(value))
    return schema['type'] === 'string' || value.some((item: JsonValue) => hasListForString(schema['items'], item));
  if (!isJsonObject(value)) return false;
  return Object.entries(value).some(([name, member]) =>
    hasListForString(at(schema, 'properties', name) ?? schema['additionalProperties'], member),
  );
}

/** Whether an earlier step wrote a list in place of a string. Validation accepts that if the string has a format. */
function followsListForString({ steps: [crd = '{}', ...writes] }: ObservedDifference): boolean {
  const bodies = writes.slice(0, -1).map((step) => (JSON.parse(step) as JsonObject)['body']);
  return versionsOf(crd).some((version) =>
    bodies.some((body) => hasListForString(at(version, 'schema', 'openAPIV3Schema'), body)),
  );
}

const invalid = / is invalid: /;
const isWritten = /^(true|false)$/;
const managers = /^\[\{"(manager|apiVersion)":/;
const fieldSet = /^\{(\}$|"(\.|[fkv]:))/;
/** If one side lacks a manager, the entries of different managers are compared with each other. */
const memberOfManager =
  /^"(Apply|Update|status|scale|[abc]|kubectl[\w-]*|differential|before-first-apply|(\S+\/)?v\d)"$/;
const time = /^"\d{4}-\S+Z"$/;
const partOfManagedFields = anyOf(nothing, managers, fieldSet, memberOfManager, time);
const generation = /^\d$/;
const zeroTimeOutcome = anyOf(/^null$/, accepted, invalid, isWritten, generation, partOfManagedFields);

const inEveryVersion: readonly KnownDifference<ObservedDifference>[] = [
  {
    reason: 'Upstream also writes an object if only the times of its managers, or the defaults in its bytes, change.',
    applies: matches({
      difference: /^returns \w+ without a write that changes nothing/,
      upstream: /^a write$/,
      coxswain: nothing,
    }),
  },
  {
    reason: 'An empty table of a kind without columns of its own has `rows: []` instead of null.',
    applies: matches({
      difference: /^returns Table with other rows\n/,
      upstream: /^null$/,
      coxswain: /^\[\]$/,
    }),
  },
  {
    reason: "Go's zero time is always treated as absent. Upstream stores it as null in an optional field.",
    applies: matches({
      difference: /^(returns|accepts|rejects) /,
      ...onEitherSide(zeroTimeOutcome),
      condition: followsFromZeroTime,
    }),
  },
  {
    reason: "An integer column shows a number beyond 64 bits unchanged. In Go, the result depends on the CPU's type.",
    applies: matches({
      difference: /^returns Table with other rows\.cells\n/,
      upstream: /^-?922337203685477580[78]$/,
      coxswain: /^-?\d[\d.e+]*$/,
      condition: ({ coxswain }) => Math.abs(Number(coxswain)) >= 2 ** 63,
    }),
  },
  {
    reason: 'Upstream records the fields of no update of a custom resource that holds a value of the wrong type.',
    applies: matches({
      difference: /^returns Thing with (other metadata\.managedFields|(extra|no) owner of )/,
      ...onEitherSide(partOfManagedFields),
      condition: followsListForString,
    }),
  },
  {
    reason: 'If a list has both invalid options and a selector that cannot be parsed, upstream reports the selector.',
    applies: matches({
      difference: /^responds instead of 400 with 422 /,
      upstream: /selector|requirement|field label|found .*expected/,
      coxswain: /^ListOptions\.meta\S* "" is invalid: /,
      steps: /Selector=/,
    }),
  },
  {
    reason: "Upstream's response to a delayed deletion shows a field of an ExternalName Service that its reads hide.",
    applies: matches({
      difference: /^returns Service with no spec\.internalTrafficPolicy/,
      upstream: /^"(Cluster|Local)"$/,
      coxswain: nothing,
      response: /"deletionTimestamp".*"type":"ExternalName"/,
    }),
  },
  {
    reason:
      'If upstream takes the old object from its cache, any write modifies a list with a quantity such as 64Mi, ' +
      'because only the old quantity has been formatted.',
    applies: matches({
      difference: /^(returns HorizontalPodAutoscaler .*(owner of|managedFields|isWritten)|\w+ 409 .*\n.*\.metrics)/,
      ...onEitherSide(partOfManagedFields, isWritten, accepted, /^Apply failed with \d+ conflict/),
      steps: /"(value|averageValue)":"(?!(1|2|100m|1Gi|2Mi)")/,
    }),
  },
  {
    reason: 'Upstream rounds an integer above 2^53 in a managed set when it reads the managed fields back.',
    applies: matches({
      difference: /^returns Thing .*\n.*\.v:9223372036854\d+:/,
      ...onEitherSide(nothing, /^\{\}$/),
    }),
  },
  {
    reason: 'The review of a token that starts with a space fails. Upstream authenticates it as the anonymous user.',
    applies: matches({
      difference: /^returns TokenReview with \w+ status/,
      upstream: /^(nothing|true)$|system:(anonymous|unauthenticated)|kubernetes\.default/,
      coxswain: anyOf(nothing, /invalid bearer token/),
      response: /"system:anonymous"/,
    }),
  },
];

/** Coxswain's emulation of 1.34 has these changes of later versions. */
const in134: readonly KnownDifference<ObservedDifference>[] = [
  {
    reason: "Upstream 1.34 checks `generateName` in a NetworkPolicy's update. The recorded decisions of 1.36 do not.",
    applies: matches({
      difference: /^accepts 422 metadata\.generateName/,
      upstream: /^NetworkPolicy\.networking/,
      coxswain: accepted,
    }),
  },
  {
    reason: 'Addresses with leading zeros and IPv4-mapped ones are rejected, as in 1.36. Upstream 1.34 accepts them.',
    applies: matches({
      difference: /^rejects 422 .*(leading 0s|IPv0-mapped)/,
      upstream: accepted,
      coxswain: invalid,
    }),
  },
  {
    reason: 'Upstream 1.34 keeps the status of a new ServiceCIDR. Coxswain resets it, as 1.36 does.',
    applies: matches({
      difference: /^returns ServiceCIDR with no (owner of status|status|metadata.managedFields)/,
      upstream: anyOf(managers, fieldSet, /^\[\{.*"type":/),
      coxswain: nothing,
      steps: /"status"/,
    }),
  },
  {
    reason: "Upstream 1.34 writes a ResourceSlice's empty `devices` as null. Coxswain omits it, as 1.36 does.",
    applies: matches({
      difference: /^returns .*(devices|managedFields|isWritten)/s,
      upstream: anyOf(/^null$/, partOfManagedFields, isWritten),
      coxswain: anyOf(partOfManagedFields, isWritten),
      response: /"ResourceSlice(?!.*"devices":\[)/,
    }),
  },
  {
    reason:
      "A custom resource's `int32` field is checked for its range, as in 1.36. Upstream 1.34 accepts any integer.",
    applies: matches({
      difference: /^rejects 422 /,
      upstream: accepted,
      coxswain: /with format int32/,
    }),
  },
  {
    reason: 'The formats k8s-short-name and k8s-long-name are checked, as in 1.36. Upstream 1.34 ignores them.',
    applies: matches({
      difference: /^rejects 422 /,
      upstream: accepted,
      coxswain: /must be of type k8s-(short|long)-name/,
    }),
  },
  {
    reason: 'A toleration of a device can have the effect None, which 1.35 introduced.',
    applies: matches({
      difference: /^accepts 422 .*tolerations\.effect: /,
      upstream: /Unsupported value: "None"/,
      coxswain: accepted,
    }),
  },
  {
    reason: "The tolerations of an allocated device are validated, as in upstream's later versions.",
    applies: matches({
      difference: /^rejects 422 status\.allocation\.devices\.results\.tolerations/,
      upstream: accepted,
      coxswain: invalid,
    }),
  },
  {
    reason:
      'A resize can add only CPU and memory, as in 1.36. In 1.34, it can add anything to a container without any.',
    applies: matches({
      difference: /^rejects 422 spec\S*: Forbidden: only cpu and memory resources/,
      upstream: accepted,
      coxswain: invalid,
      steps: /\/resize.*"(limits|requests)":\{([^}]*,)?"(?!cpu"|memory")/,
    }),
  },
  {
    reason: 'An init container that is not a sidecar cannot have the resize policy RestartContainer, as in 1.36.',
    applies: matches({
      difference: /^rejects 422 .*for non-sidecar initContainers/,
      upstream: accepted,
      coxswain: invalid,
    }),
  },
  {
    reason: "The root's `metadata` in a schema cannot have an example or external documentation, as in 1.36.",
    applies: matches({
      difference: /^rejects 422 schema: Forbidden: must not specify anything other than name/,
      upstream: accepted,
      coxswain: invalid,
      steps: /"metadata":\{[^{}]*"(example|externalDocs)":/,
    }),
  },
  {
    reason: "The kernel version in a node's row includes the architecture, as in 1.36.",
    applies: matches({
      difference: /^returns (Table|watch) with other .*\n.*cells\[8\]: /,
      upstream: /^".*"$/,
      coxswain: /^".* \(.*\)"$/,
      condition: ({ upstream, coxswain }) => coxswain.startsWith(`${upstream.slice(0, -1)} (`),
      response: /"Kernel-Version"/,
    }),
  },
];

interface Case {
  readonly version: KubernetesVersion;
  readonly steps: readonly Step[];
  /** Upstream's answer to the last step. */
  readonly upstream?: string | undefined;
}

export function knownDifferencesIn(version: KubernetesVersion): readonly KnownDifference<ObservedDifference>[] {
  return version === '1.34' ? [...inEveryVersion, ...in134] : inEveryVersion;
}

/** Reads both answers from the texts of `compare`. */
function answerTexts({ signature, detail }: Difference): AnswerTexts {
  if (signature.startsWith('accepts ')) return { upstream: detail, coxswain: 'accepted' };
  if (signature.startsWith('rejects ')) return { upstream: 'accepted', coxswain: detail };
  if (signature.endsWith('a write that changes nothing')) return { upstream: 'a write', coxswain: 'nothing' };
  const answers = signature.startsWith('returns ') ? detail.slice(detail.indexOf(': ') + 2) : detail;
  const [coxswain = '', upstream = ''] = answers.split(', but upstream has ');
  return { upstream, coxswain };
}

export function observeInRequest(difference: Difference, steps: readonly string[], response = ''): ObservedDifference {
  return { difference: `${difference.signature}\n${difference.detail}`, steps, response, ...answerTexts(difference) };
}

export function knownDifference(
  difference: Difference,
  { version, steps, upstream }: Case,
): KnownDifference<ObservedDifference> | undefined {
  const stepTexts = steps.map((step) => withReadablePatches(jsonText(step)));
  return findKnown(knownDifferencesIn(version), observeInRequest(difference, stepTexts, upstream));
}
