/** The options of the static CPU policy: `cpuManagerPolicyOptions`. */
export interface CpuOptions {
  /** Containers get whole cores only. */
  readonly wholeCores: boolean;
  /** Keeps all containers off the reserved CPUs. */
  readonly strictReservation: boolean;
  /** Spreads a request evenly if it does not fit on one NUMA node. */
  readonly spreadNodes: boolean;
  /** Prefers CPUs that share a last-level cache. */
  readonly preferCache: boolean;
}

const names: Readonly<Record<string, keyof CpuOptions>> = {
  'full-pcpus-only': 'wholeCores',
  'strict-cpu-reservation': 'strictReservation',
  'distribute-cpus-across-numa': 'spreadNodes',
  'prefer-align-cpus-by-uncorecache': 'preferCache',
};
/** These require a feature gate that is off by default. */
const alphaNames = ['align-by-socket', 'distribute-cpus-across-cores'];

const truths: Readonly<Record<string, boolean>> = Object.fromEntries([
  ...['1', 't', 'T', 'true', 'TRUE', 'True'].map((text) => [text, true]),
  ...['0', 'f', 'F', 'false', 'FALSE', 'False'].map((text) => [text, false]),
]);

/** Parses a boolean as Go does. Throws if it is invalid. */
export function optionFlag(name: string, text: string): boolean {
  const value = Object.hasOwn(truths, text) ? truths[text] : undefined;
  if (value === undefined)
    throw new Error(`bad value for option "${name}": ${JSON.stringify(text)} must be true or false`);
  return value;
}

/** Throws if an option is unknown or conflicts with another. */
export function cpuOptions(given: Readonly<Record<string, string>>): CpuOptions {
  const options = { wholeCores: false, strictReservation: false, spreadNodes: false, preferCache: false };
  for (const [name, text] of Object.entries(given)) {
    if (alphaNames.includes(name))
      throw new Error(`CPU Manager Policy Alpha-level Options not enabled, but option "${name}" provided`);
    const option = Object.hasOwn(names, name) ? names[name] : undefined;
    if (option === undefined) throw new Error(`unknown CPU Manager Policy option: "${name}"`);
    options[option] = optionFlag(name, text);
  }
  if (options.preferCache && options.spreadNodes)
    throw new Error(
      'static policy options prefer-align-cpus-by-uncorecache and distribute-cpus-across-numa can not be used at the same time',
    );
  return options;
}
