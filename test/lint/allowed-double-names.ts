export interface AllowedNames {
  readonly why: string;
  /** Each with the number of files that export it, if these are more than two: `Route Step:3`. */
  readonly names: string;
}

/**
 * Names that several files export although a reader may meet two of them. The list may only get shorter: a second function
 * that does the same is an import from the lowest room that may have it, and a second thing gets a name of its own.
 */
export const allowedDoubleNames: readonly AllowedNames[] = [
  {
    why: 'the package exports the one with recordings; programs of the project use the one below it',
    names: 'ControlPlane startControlPlane',
  },
  {
    why: 'one way to write a key, in two pure rooms that import nothing of each other',
    names: 'Key',
  },
  {
    why: 'words for schemas in one room, checks of values in the other',
    names: 'domainPath oneOf',
  },
  {
    why: 'a played container does by itself what a real one gets from the kubelet and its runtime',
    names: 'Mount Options runHook',
  },
  {
    why: 'two things, or one thing written twice, that still need two names or one place',
    names: 'noMachine Question refusalOf sameJson Step:3 Stop timeOf Zone zoneOf',
  },
];
