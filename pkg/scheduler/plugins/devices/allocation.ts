import { attributeItems } from '../../../api/devices/attribute-items.ts';
import { splitQualifiedName } from '../../../api/devices/device-selection.ts';
import type { Features } from '../../../api/features/features.ts';
import { jsonText } from '../../../base/json-text.ts';
import { CelError } from '../../../cel/errors.ts';
import type { NodeSelector } from '../../../generated/types/core-v1.ts';
import type {
  AllocationResult,
  DeviceAllocationConfiguration,
  DeviceConstraint,
  DeviceRequestAllocationResult,
  ResourceClaim,
} from '../../../generated/types/resource-v1.ts';
import { type Capacities, capacityQuantities, consumption, hasRoom, withDeviceNames } from './capacity.ts';
import { deviceId } from '../../../api/devices/device-taints.ts';
import type { CandidateDevice, NodeDevices } from './pools.ts';
import type { TakenDevices } from './usage.ts';
import { matches, tolerates, type Alternative } from './device-requests.ts';

/** The step limit of one search. Constraints over many identical devices could otherwise take unbounded time. */
const stepsMax = 100_000;
/** The API's limit of devices in one claim. */
const resultsMax = 32;

/** A candidate device for a request, and the capacity that the request would consume. */
interface Option {
  readonly candidate: CandidateDevice;
  readonly amounts: Capacities;
  /** A selector fails on this device. As in upstream, that is an error only if the search reaches the device. */
  readonly selectorError?: CelError;
}

interface Pick extends Option {
  readonly alternative: Alternative;
}

const isShared = ({ device }: CandidateDevice): boolean => device.allowMultipleAllocations === true;

interface AllocationOptions {
  readonly usage: TakenDevices;
  readonly shareId: () => string;
  readonly features: Features;
}

export type Allocations =
  | { readonly kind: 'found'; readonly byClaim: ReadonlyMap<ResourceClaim, AllocationResult> }
  /** `isForAll` means that the claim itself is invalid, so it fails on every node. */
  | { readonly kind: 'none'; readonly reason: string; readonly isForAll?: true };

/**
 * Allocates devices on one node for all requests of several claims. Each request gets its first alternative that leaves
 * the others satisfiable. The result is deterministic except for share IDs, which come from `shareId`. Throws CelError
 * if a selector fails on a device that the search reaches.
 */
export function allocateDevices(
  claims: readonly ResourceClaim[],
  requests: readonly (readonly Alternative[])[],
  node: NodeDevices,
  { usage, shareId, features }: AllocationOptions,
): Allocations {
  const search = new Search(requests, node, usage, features);
  const picks = search.run();
  if (picks === undefined) return { kind: 'none', reason: search.reason };
  return {
    kind: 'found',
    byClaim: new Map(
      claims.map((claim) => [
        claim,
        resultOf(
          claim,
          picks.filter(({ alternative }) => alternative.claim === claim),
          shareId,
          features,
        ),
      ]),
    ),
  };
}

class Search {
  readonly #requests: readonly (readonly Alternative[])[];
  readonly #node: NodeDevices;
  readonly #usage: TakenDevices;
  readonly #features: Features;
  readonly #matching = new Map<Alternative, readonly Option[]>();
  readonly #picks: Pick[] = [];
  #steps = 0;
  /** If so, the search takes no shortcuts, because they would hide the error. */
  #mayReachError = false;
  constructor(
    requests: readonly (readonly Alternative[])[],
    node: NodeDevices,
    usage: TakenDevices,
    features: Features,
  ) {
    this.#features = features;
    this.#requests = requests;
    this.#node = node;
    this.#usage = usage;
  }

  run(): readonly Pick[] | undefined {
    const options = this.#requests.flat().flatMap((alternative) => this.#devices(alternative));
    this.#mayReachError = options.some(({ selectorError }) => selectorError !== undefined);
    // Fail early, instead of trying every choice for the other requests.
    if (!this.#mayReachError && this.#hasHopelessRequest()) return undefined;
    return this.#request(0) ? this.#picks : undefined;
  }

  #hasHopelessRequest(): boolean {
    return this.#requests.some((alternatives) => !alternatives.some((alternative) => this.#hasEnough(alternative)));
  }

  #hasEnough(alternative: Alternative): boolean {
    const found = this.#devices(alternative);
    const free = found.filter((option) => this.#isFree(alternative, option));
    return free.length >= (alternative.count ?? Math.max(1, found.length));
  }

  get reason(): string {
    if (this.#steps > stepsMax) return 'cannot allocate all claims (the device search reached its limit)';
    return 'cannot allocate all claims';
  }

  #request(index: number): boolean {
    const alternatives = this.#requests[index];
    if (alternatives === undefined) return true;
    return alternatives.some((alternative) => {
      const found = this.#devices(alternative);
      if (alternative.count !== undefined) return this.#choose(alternative, found, 0, alternative.count, index);
      // In allocationMode All, an incomplete pool may hold further matching devices.
      if (found.length === 0 || this.#node.unusable.length > 0) return false;
      return this.#choose(alternative, found, 0, found.length, index);
    });
  }

  #devices(alternative: Alternative): readonly Option[] {
    const known = this.#matching.get(alternative);
    if (known !== undefined) return known;
    const found = this.#node.candidates.flatMap((candidate): readonly Option[] => {
      try {
        if (!matches(alternative, candidate, this.#features)) return [];
      } catch (err) {
        // A request for all devices reaches each of them.
        if (!(err instanceof CelError) || alternative.count === undefined) throw err;
        return [{ candidate, amounts: new Map(), selectorError: err }];
      }
      const { device, driver } = candidate;
      const requests = alternative.details.capacity?.requests ?? {};
      const acceptsBothNames = this.#features.atLeast('1.38');
      const amounts = consumption(
        device.capacity,
        acceptsBothNames ? withDeviceNames(requests, device, driver) : requests,
      );
      return amounts === undefined ? [] : [{ candidate, amounts }];
    });
    // Before 1.37, allocationMode All skips shared devices that are full, instead of failing.
    const skipsFull = alternative.count === undefined && !this.#features.atLeast('1.37');
    const options = skipsFull ? found.filter((option) => this.#hasCapacity(alternative, option)) : found;
    this.#matching.set(alternative, options);
    return options;
  }

  /** Chooses `count` devices starting at index `from`, then continues with the next request. Backtracks on failure. */
  #choose(alternative: Alternative, found: readonly Option[], from: number, count: number, index: number): boolean {
    if (count === 0) return this.#request(index + 1);
    const last = found.length - (this.#mayReachError ? 1 : count);
    for (let i = from; i <= last; i++) {
      if (++this.#steps > stepsMax) return false;
      const option = found[i] as Option;
      if (option.selectorError !== undefined && !this.#isInUse(alternative, option.candidate)) {
        throw option.selectorError;
      }
      if (!this.#isFree(alternative, option) || !this.#isAllowed(alternative, option.candidate)) continue;
      this.#picks.push({ alternative, ...option });
      if (this.#choose(alternative, found, i + 1, count - 1, index)) return true;
      this.#picks.pop();
    }
    return false;
  }

  #isFree(alternative: Alternative, option: Option): boolean {
    const { candidate } = option;
    if (!tolerates(alternative, candidate)) return false;
    if (this.#picksOfClaim(alternative).length >= resultsMax || this.#isInUse(alternative, candidate)) return false;
    if (alternative.isAdmin) return true;
    // The driver may previously have offered this device as shared.
    if (!isShared(candidate) && this.#usage.shares.has(candidate.id)) return false;
    return (
      this.#hasCapacity(alternative, option) &&
      candidate.counters.suffice(candidate.device.name, () => this.#inPoolOf(candidate))
    );
  }

  #picksOfClaim({ claim }: Alternative): readonly Pick[] {
    return this.#picks.filter((pick) => pick.alternative.claim === claim);
  }

  /** A request with admin access can have a device that other claims use. */
  #isInUse(alternative: Alternative, candidate: CandidateDevice): boolean {
    const isChosen = (picks: readonly Pick[]): boolean =>
      !isShared(candidate) && picks.some((pick) => pick.candidate.id === candidate.id);
    if (alternative.isAdmin) return isChosen(this.#picksOfClaim(alternative));
    return this.#usage.whole.has(candidate.id) || isChosen(this.#picks.filter((pick) => !pick.alternative.isAdmin));
  }

  #hasCapacity({ isAdmin }: Alternative, { candidate, amounts }: Option): boolean {
    if (isAdmin || !isShared(candidate)) return true;
    const chosen = this.#picks.filter((pick) => !pick.alternative.isAdmin && pick.candidate.id === candidate.id);
    const taken = this.#usage.shares.get(candidate.id);
    return hasRoom(candidate.device, amounts, [
      ...(taken === undefined ? [] : [taken]),
      ...chosen.map((pick) => pick.amounts),
    ]);
  }

  /** Returns the names of the pool's devices that are in use or already chosen. */
  #inPoolOf({ driver, pool }: CandidateDevice): ReadonlySet<string> {
    const names = new Set<string>();
    const prefix = deviceId({ driver, pool, device: '' });
    for (const ids of [this.#usage.whole, this.#usage.shares.keys()])
      for (const id of ids) if (id.startsWith(prefix)) names.add(id.slice(prefix.length));
    for (const { alternative, candidate } of this.#picks)
      if (!alternative.isAdmin && candidate.driver === driver && candidate.pool === pool)
        names.add(candidate.device.name);
    return names;
  }

  #isAllowed(alternative: Alternative, candidate: CandidateDevice): boolean {
    return (alternative.claim.spec.devices?.constraints ?? []).every((constraint) => {
      if (!covers(constraint.requests, alternative.name)) return true;
      const values = constrainedValues(constraint, candidate);
      const others = this.#picks
        .filter(
          ({ alternative: other }) => other.claim === alternative.claim && covers(constraint.requests, other.name),
        )
        .map((pick) => constrainedValues(constraint, pick.candidate));
      return constraint.matchAttribute === undefined
        ? values.length > 0 && !values.some((value) => others.some((other) => other.includes(value)))
        : values.some((value) => others.every((other) => other.includes(value)));
    });
  }
}

/** Reports whether a list of requests includes this one. A request's name covers all its alternatives. */
function covers(requests: readonly string[] | undefined, name: string): boolean {
  if (requests === undefined || requests.length === 0) return true;
  return requests.includes(name) || requests.includes(name.split('/')[0] ?? '');
}

/** Devices match if they all have one of these values, and are distinct if no two share one. */
function constrainedValues(
  { matchAttribute, distinctAttribute }: DeviceConstraint,
  { device, driver }: CandidateDevice,
): readonly string[] {
  const wanted = matchAttribute ?? distinctAttribute ?? '';
  const [domain, name] = splitQualifiedName(wanted, driver);
  const attribute = device.attributes?.[wanted] ?? (domain === driver ? device.attributes?.[name] : undefined);
  return attribute === undefined ? [] : attributeItems(attribute).map((item) => jsonText(item));
}

function resultOf(
  claim: ResourceClaim,
  picks: readonly Pick[],
  shareId: () => string,
  features: Features,
): AllocationResult {
  const names = [...new Set(picks.map(({ alternative }) => alternative.name))];
  const classes = new Map(picks.map(({ alternative: { deviceClass } }) => [deviceClass.metadata.name, deviceClass]));
  const requestsOf = (className: string | undefined): readonly string[] =>
    names.filter((name) =>
      picks.some(({ alternative }) => alternative.name === name && alternative.deviceClass.metadata.name === className),
    );
  const config: DeviceAllocationConfiguration[] = [
    // Once for all requests of a class, because the API server limits the number of entries.
    ...[...classes].flatMap(([className, { spec }]) =>
      (spec.config ?? []).map((each) => ({ ...each, source: 'FromClass' as const, requests: requestsOf(className) })),
    ),
    ...(claim.spec.devices?.config ?? [])
      .filter(({ requests }) => names.some((name) => covers(requests, name)))
      .map((each) => ({ ...each, source: 'FromClaim' as const })),
  ];
  // From 1.37 on, a configuration for all requests does not list them.
  const withoutAllRequests = (entry: DeviceAllocationConfiguration): DeviceAllocationConfiguration => {
    const { requests, ...rest } = entry;
    return names.every((name) => covers(requests, name)) ? rest : entry;
  };
  const nodeSelector = selectorOf(picks.map(({ candidate }) => candidate.availableOn));
  return {
    devices: {
      results: picks.map((pick) => deviceOf(pick, shareId)),
      ...(config.length === 0 ? {} : { config: features.atLeast('1.37') ? config.map(withoutAllRequests) : config }),
    },
    ...(nodeSelector === undefined ? {} : { nodeSelector }),
  };
}

function deviceOf({ alternative, candidate, amounts }: Pick, shareId: () => string): DeviceRequestAllocationResult {
  const { name, bindingConditions, bindingFailureConditions } = candidate.device;
  const { tolerations } = alternative.details;
  const { skipNodeOperations } = candidate;
  return {
    request: alternative.name,
    driver: candidate.driver,
    pool: candidate.pool,
    device: name,
    ...(alternative.isAdmin ? { adminAccess: true } : {}),
    ...(tolerations === undefined ? {} : { tolerations }),
    ...(bindingConditions === undefined ? {} : { bindingConditions }),
    ...(bindingFailureConditions === undefined ? {} : { bindingFailureConditions }),
    ...(skipNodeOperations === undefined ? {} : { skipNodeOperations }),
    ...(isShared(candidate) ? { shareID: shareId() } : {}),
    ...(isShared(candidate) && amounts.size > 0 ? { consumedCapacity: capacityQuantities(amounts) } : {}),
  };
}

/** Returns the node selector that satisfies all devices, or undefined if they are available on every node. */
function selectorOf(scopes: readonly CandidateDevice['availableOn'][]): NodeSelector | undefined {
  const name = scopes.find((availableOn) => typeof availableOn === 'string');
  if (name !== undefined)
    return {
      nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [name] }] }],
    } as NodeSelector;
  // A slice's selector has exactly one term.
  const terms = scopes.flatMap((availableOn) =>
    typeof availableOn === 'object' ? availableOn.nodeSelectorTerms.slice(0, 1) : [],
  );
  if (terms.length === 0) return undefined;
  const unique = <T>(list: readonly T[]): readonly T[] => [
    ...new Map(list.map((each) => [jsonText(each), each])).values(),
  ];
  const matchExpressions = unique(terms.flatMap((term) => term.matchExpressions ?? []));
  const matchFields = unique(terms.flatMap((term) => term.matchFields ?? []));
  return {
    nodeSelectorTerms: [
      {
        ...(matchExpressions.length === 0 ? {} : { matchExpressions }),
        ...(matchFields.length === 0 ? {} : { matchFields }),
      },
    ],
  };
}
