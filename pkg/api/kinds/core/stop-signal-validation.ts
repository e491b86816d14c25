import { aliases } from '../../../generated/schema.ts';
import type { PodSpec } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, notSupported } from '../../field-errors.ts';
import { containersOf } from './os-validation.ts';

const signalsByOs: Readonly<Record<string, readonly string[] | undefined>> = {
  linux: aliases['io.k8s.api.core.v1.Signal']?.values,
  windows: ['SIGKILL', 'SIGTERM'],
};

/** The valid signals depend on the operating system, so a pod that sets one must name that too. */
export function stopSignalErrors(spec: PodSpec, field: string): readonly FieldError[] {
  return containersOf(spec, field).flatMap(({ container, path }) => {
    const signal = container.lifecycle?.stopSignal;
    if (signal === undefined) return [];
    const signalField = `${path}.lifecycle.stopSignal`;
    if (spec.os === undefined)
      return [forbidden(signalField, 'may not be set for containers with empty `spec.os.name`')];
    const supported = signalsByOs[spec.os.name];
    return Array.isArray(supported) && !supported.includes(signal)
      ? [notSupported(signalField, signal, supported)]
      : [];
  });
}
