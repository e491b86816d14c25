/**
 * Names by scope, such as the flags of `coxswain create`. A flag that takes a value ends with `=`. A subcommand also
 * has the flags of the scopes above it.
 */
export type Names = Readonly<Record<string, readonly string[]>>;

function has(names: Names, scope: string, name: string): boolean {
  const parent = scope.split(' ').slice(0, -1).join(' ');
  return names[scope]?.includes(name) === true || (parent !== '' && has(names, parent, name));
}

/** Returns the names of `wanted` that `offered` lacks, and all of a scope that it lacks. */
export function missingNames(wanted: Names, offered: Names): Names {
  const missing = Object.entries(wanted).map(([scope, names]) => {
    const lacking = Object.hasOwn(offered, scope) ? names.filter((name) => !has(offered, scope, name)) : names;
    return [scope, lacking] as const;
  });
  return Object.fromEntries(missing.filter(([scope, names]) => names.length > 0 || !Object.hasOwn(offered, scope)));
}

export function nameBreaks(released: Names, current: Names): readonly string[] {
  return Object.entries(missingNames(released, current)).flatMap(([scope, names]) =>
    Object.hasOwn(current, scope) ? names.map((name) => `${scope}: ${name} is gone`) : [`${scope} is gone`],
  );
}
