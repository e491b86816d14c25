/** The CEL expressions that select devices, in DeviceClasses and ResourceClaims. */
import { compile } from '../../cel/compile.ts';
import { declareEnvironment, type Environment } from '../../cel/environment.ts';
import { laterFunctions } from '../../cel/library/kubernetes.ts';
import { quantity } from '../../cel/library/quantity.ts';
import { semver } from '../../cel/extensions/semver.ts';
import { CelError } from '../../cel/errors.ts';
import type { Program } from '../../cel/program.ts';
import { anyType, boolType, mapOf, objectType, opaqueType, stringOf } from '../../cel/types.ts';
import { CelList, CelMap, type CelValue, Failure, type MapSource, type Outcome } from '../../cel/values.ts';
import type { Device, DeviceAttribute, DeviceSelector } from '../../generated/types/resource-v1.ts';
import { attributeItems } from './attribute-items.ts';

/** Limit of the estimated cost of one expression, and of its cost for one device. */
export const selectorCostMax = 1_000_000;
/**
 * The limits of a device for the cost estimate: characters of domains and attribute names, and number of attributes.
 */
const [domainCharsMax, attributeCharsMax, attributesMax] = [63, 32, 32];
const programsMax = 500;

/** A string has at most 64 bytes, and a list has fewer items. */
const attributeType = { ...anyType, maxSize: 64 };
const quantityType = opaqueType('kubernetes.Quantity');
const deviceType = 'kubernetes.DRADevice';

let environment: Environment | undefined;

export function deviceEnvironment(): Environment {
  environment ??= declareEnvironment({
    variables: {
      device: objectType(deviceType, {
        driver: stringOf(domainCharsMax),
        allowMultipleAllocations: boolType,
        attributes: mapOf(
          stringOf(domainCharsMax),
          mapOf(stringOf(attributeCharsMax), attributeType, attributesMax),
          attributesMax,
        ),
        capacity: mapOf(
          stringOf(domainCharsMax),
          mapOf(stringOf(attributeCharsMax), quantityType, attributesMax),
          attributesMax,
        ),
      }),
    },
    libraries: ['bindings'],
    // A stored expression may call any function that a supported version has.
    libraryVersion: () => laterFunctions.at(-1)?.[0],
  });
  return environment;
}

/** A map of known values. With `otherwise`, every other key has that value, though `in` does not find it. */
class Known implements MapSource {
  readonly #values: ReadonlyMap<string, Outcome>;
  readonly #otherwise: CelValue | undefined;
  constructor(values: ReadonlyMap<string, Outcome>, otherwise?: CelValue) {
    this.#values = values;
    this.#otherwise = otherwise;
  }

  get size(): number {
    return this.#values.size;
  }
  get(key: CelValue): Outcome | undefined {
    return typeof key === 'string' ? this.field(key) : undefined;
  }
  has(key: CelValue): boolean {
    return typeof key === 'string' && this.#values.has(key);
  }
  field(name: string): Outcome | undefined {
    return this.#values.get(name) ?? this.#otherwise;
  }
  keys(): readonly CelValue[] {
    return [...this.#values.keys()];
  }
}

/** Splits `domain/name`. Names without a domain belong to the driver. */
export function splitQualifiedName(name: string, driver: string): readonly [domain: string, name: string] {
  const slash = name.indexOf('/');
  return slash < 0 ? [driver, name] : [name.slice(0, slash), name.slice(slash + 1)];
}

function byDomain<T>(
  entries: Readonly<Record<string, T>> | undefined,
  driver: string,
  toValue: (entry: T) => Outcome,
): CelMap {
  const domains = new Map<string, Map<string, Outcome>>();
  for (const [key, entry] of Object.entries(entries ?? {})) {
    const [domain, name] = splitQualifiedName(key, driver);
    const values = domains.get(domain) ?? new Map<string, Outcome>();
    domains.set(domain, values.set(name, toValue(entry)));
  }
  const none = new CelMap(new Known(new Map()));
  return new CelMap(
    new Known(new Map([...domains].map(([domain, values]) => [domain, new CelMap(new Known(values))])), none),
  );
}

function attributeValue(attribute: DeviceAttribute): Outcome {
  const items = attributeItems(attribute);
  return items[0] === attribute ? scalarValue(attribute) : new CelList(items.map(scalarValue));
}

function scalarValue({ int, bool, string, version }: DeviceAttribute): Outcome {
  if (int !== undefined) return BigInt(int);
  if (version !== undefined) return semver(version, false);
  return bool ?? string ?? new Failure('this type of attribute is not supported');
}

function deviceValue(device: Device, driver: string): CelMap {
  const fields = new Map<string, Outcome>([
    ['driver', driver],
    ['allowMultipleAllocations', device.allowMultipleAllocations === true],
    ['attributes', byDomain(device.attributes, driver, attributeValue)],
    ['capacity', byDomain(device.capacity, driver, ({ value }) => quantity(String(value)))],
  ]);
  return new CelMap(new Known(fields), deviceType);
}

const missingKeyAdvice =
  '. consider using CEL optional chaining (.? followed by orValue()) or guarding the check with has() for optional fields';

const programs = new Map<string, Program>();

function programOf(expression: string): Program {
  const known = programs.get(expression);
  if (known !== undefined) return known;
  if (programs.size >= programsMax) programs.clear();
  const program = compile(expression, deviceEnvironment());
  programs.set(expression, program);
  return program;
}

/**
 * Reports whether all selectors match the device. Throws CelError if one fails, for example because an attribute is
 * absent. With `deviceId`, the error has the form of 1.37, which names the device and gives advice.
 */
export function selectsDevice(
  selectors: readonly DeviceSelector[] | undefined,
  device: Device,
  driver: string,
  deviceId?: string,
): boolean {
  if (selectors === undefined || selectors.length === 0) return true;
  const value = deviceValue(device, driver);
  return selectors.every(({ cel }, index) => {
    if (cel === undefined) return false;
    const prefix = `selector #${index}${deviceId === undefined ? '' : ` on device ${deviceId}`}: CEL runtime error: `;
    try {
      const outcome = programOf(cel.expression).tryEvaluate({ device: value }, { costLimit: selectorCostMax });
      if (outcome.kind !== 'error') return outcome.value === true;
      const advice = deviceId !== undefined && outcome.isMissingKey === true ? missingKeyAdvice : '';
      throw new CelError(outcome.code, outcome.message + advice);
    } catch (err) {
      if (!(err instanceof CelError)) throw err;
      throw new CelError(err.code, prefix + err.message);
    }
  });
}
