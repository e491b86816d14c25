import type { JsonObject } from '../../base/json.ts';
import { hostBitsMessage } from '../addresses.ts';
import type { FieldError, KindBehavior } from '../behavior.ts';
import type { Features } from '../features/features.ts';

const hasHostBits = ({ message }: FieldError): boolean => message.endsWith(hostBitsMessage);

/**
 * Without StrictIPCIDRValidation, the CIDR fields of older kinds may have host bits, as in 192.168.1.5/24. With it, an
 * update may keep such values. Leading zeros and IPv4-mapped addresses are always rejected: parsers disagree on them.
 */
export function allowingLegacyCidrs(behavior: KindBehavior, features: Features): KindBehavior {
  const { validate = () => [], validateUpdate = validate } = behavior;
  const isStrict = features.enabled('StrictIPCIDRValidation');
  const allowed = (errors: readonly FieldError[], old?: JsonObject): readonly FieldError[] => {
    if (!errors.some(hasHostBits)) return errors;
    const known = new Set((old === undefined ? [] : validate(old)).map(({ message }) => message));
    return errors.filter((error) => !hasHostBits(error) || (isStrict && !known.has(error.message)));
  };
  return {
    ...behavior,
    validate: (object) => allowed(validate(object)),
    validateUpdate: (object, old) => allowed(validateUpdate(object, old), old),
  };
}
