export interface AllowedNames {
  readonly why: string;
  /** Space-separated. A name that more than two files export has the count as a suffix: `Route Step:3`. */
  readonly names: string;
}

/** Names that related packages both export. Do not add to the list: share the code, or choose another name. */
export const allowedDuplicateNames: readonly AllowedNames[] = [
  {
    why: 'the npm package exports the variant that records; commands use the plain one',
    names: 'ControlPlane startControlPlane',
  },
  {
    why: 'two pure packages that do not import each other define the same key type',
    names: 'Key',
  },
  {
    why: 'schema builders in one package, validators in the other',
    names: 'domainPath oneOf',
  },
  {
    why: 'still to be renamed or merged',
    names: 'Step',
  },
];
