import { attempt } from '../../../base/errors.ts';
import { OptionError } from '../../../base/option-error.ts';
import { nanoScale, parseQuantity } from '../../../base/quantity.ts';

const defaultSize = '10Gi';

/** Returns the limit of a cache in bytes. Throws OptionError if its variable is invalid. */
export function cacheLimit(
  variable: 'COXSWAIN_BUILD_CACHE_SIZE' | 'COXSWAIN_LAYER_CACHE_SIZE',
  env: Readonly<Record<string, string | undefined>>,
): number {
  const text = env[variable] || defaultSize;
  const bytes = attempt(() => Number(parseQuantity(text).nano / nanoScale)) ?? -1;
  if (bytes < 0) {
    throw new OptionError(`${variable}: must be a size such as ${defaultSize}, not "${text}"`);
  }
  return bytes;
}
