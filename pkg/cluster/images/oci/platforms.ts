/** Chooses among the platforms of an index. An `architecture` is that of the nodes, in GOARCH notation. */
import type { Descriptor } from './oci.ts';

type Platform = NonNullable<Descriptor['platform']>;

const architectureAliases: ReadonlyMap<string | undefined, string> = new Map([
  ['x86_64', 'amd64'],
  ['x86-64', 'amd64'],
  ['aarch64', 'arm64'],
]);

function hasArchitecture(platform: Platform | undefined, architecture: string): boolean {
  const name = architectureAliases.get(platform?.architecture) ?? platform?.architecture;
  return platform?.os === 'linux' && name === architecture;
}

/** Whether every CPU of the architecture runs this variant. containerd asks for no other, whatever the CPU can do. */
export function isBaselineVariant(variant: unknown, architecture: string): boolean {
  const names: readonly unknown[] = architecture === 'arm64' ? ['v8', 'v8.0', '8'] : ['v1'];
  return variant === undefined || variant === '' || names.includes(variant);
}

function baselineManifests(rows: readonly Descriptor[], architecture: string): readonly Descriptor[] {
  return rows.filter(
    ({ platform }) => hasArchitecture(platform, architecture) && isBaselineVariant(platform?.variant, architecture),
  );
}

/** Returns the manifests that can run on Linux, the best first. An emulator may run those of another architecture. */
export function preferredManifests(rows: readonly Descriptor[], architecture: string): readonly Descriptor[] {
  const byVariant = rows
    .filter(({ platform }) => hasArchitecture(platform, architecture))
    .sort((a, b) => String(a.platform?.variant).localeCompare(String(b.platform?.variant)));
  const candidates = new Set([
    ...baselineManifests(rows, architecture),
    ...rows.filter(({ platform }) => platform === undefined),
    ...byVariant,
    ...rows.filter(({ platform }) => platform?.os === 'linux'),
  ]);
  return [...candidates];
}

/** Returns the manifest that containerd takes from an index. It tries no other one if the content is missing. */
export function runtimeManifest(rows: readonly Descriptor[], architecture: string): Descriptor | undefined {
  const architecture32Bit = architecture === 'arm64' ? 'arm' : '386';
  return (
    baselineManifests(rows, architecture)[0] ??
    rows.find(({ platform }) => hasArchitecture(platform, architecture32Bit)) ??
    rows.find(({ platform }) => platform === undefined)
  );
}
