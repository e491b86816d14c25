/** What a file with a cluster says of itself has this, whatever cluster it is. */
export interface Heading {
  readonly format: string;
  readonly version: number;
  /** As Node.js names it. Images run on one kind of processor. */
  readonly processor: string;
}

export interface Format<T extends Heading> {
  readonly format: T['format'];
  /** The newest version that this release reads. It reads every earlier one. */
  readonly version: number;
  /** Fields that must be there, besides these three. */
  readonly shapes: Readonly<Partial<Record<keyof T, (value: unknown) => boolean>>>;
}

interface Refusal {
  readonly cause: string;
  readonly fix: string;
}

export type ManifestFault =
  /** `format` is that of another kind of file, if it says any. */
  { readonly kind: 'other file'; readonly format: unknown } | (Refusal & { readonly kind: 'refused' });

/** Why the images of a cluster don't run here; undefined when they do. */
export function architectureMismatch({ processor }: Heading): Refusal | undefined {
  if (processor === process.arch) return undefined;
  return {
    cause: `has images for processors of the kind ${processor}, and this machine's is ${process.arch}`,
    fix: 'save the cluster on a machine of this kind',
  };
}

/** Reads a manifest; returns why this release cannot open what it describes. */
export function checkManifest<T extends Heading>(
  text: string,
  { format, version, shapes }: Format<T>,
): { readonly manifest: T } | { readonly fault: ManifestFault } {
  let found: Partial<Record<string, unknown>> | null = null;
  try {
    found = JSON.parse(text) as Partial<Record<string, unknown>> | null;
  } catch {
    // Told below.
  }
  const refused = (cause: string, fix: string): { readonly fault: ManifestFault } => ({
    fault: { kind: 'refused', cause, fix },
  });
  if (found?.['format'] !== format || !Number.isInteger(found['version']))
    return { fault: { kind: 'other file', format: found?.['format'] } };
  if (Number(found['version']) > version)
    return refused(
      `was saved by a later release: its format is ${String(found['version'])}, and this one reads up to ${version}`,
      'update this installation, or save the cluster again with this release',
    );
  const rows = Object.entries(shapes) as readonly (readonly [string, (value: unknown) => boolean])[];
  const wrong = rows.find(([name, isRight]) => !isRight(found[name]));
  if (wrong !== undefined)
    return refused(`is damaged: its manifest has no valid "${wrong[0]}"`, 'copy it again, or save the cluster again');
  return { manifest: found as unknown as T };
}
