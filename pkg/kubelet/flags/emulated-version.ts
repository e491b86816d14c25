import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { readEmulatedVersion } from '../../api/features/emulated-version.ts';
import { errorMessage } from '../../base/errors.ts';
import { emulatedVersionFile } from '../../base/flags/emulated-version-flag.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError, type Options } from '../../base/options.ts';

/** Returns the version that the flag selects, or else the one that kubeadm has written. Throws OptionError. */
export function emulatedVersion(options: Options): KubernetesVersion {
  const config = options.string('config');
  const file = path.join(path.dirname(config), emulatedVersionFile);
  if (options.has('emulated-version') || config === '' || !existsSync(file))
    return readEmulatedVersion(options.list('emulated-version'));
  try {
    return readEmulatedVersion([readFileSync(file, 'utf8').trim()]);
  } catch (cause) {
    throw new OptionError(`cannot read the Kubernetes version from ${file}: ${errorMessage(cause)}`, { cause });
  }
}
