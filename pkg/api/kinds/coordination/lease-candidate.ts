import type { JsonObject } from '../../../base/json.ts';
import type { FieldError, KindBehavior } from '../../behavior.ts';
import { stringAt, tableOf } from '../../columns.ts';
import { immutable, invalid, required } from '../../field-errors.ts';
import { compareSemanticVersions, parseSemanticVersion, type SemanticVersion } from '../../../base/semantic-version.ts';
import { oldestEmulationVersion, strategyErrors } from './election-strategy.ts';

const noVersion: SemanticVersion = { numbers: [0n, 0n, 0n], prerelease: [] };

/** Versions that cannot be parsed count as 0.0.0 in comparisons. */
function validate(object: JsonObject): readonly FieldError[] {
  const [binary, emulation, strategy] = ['binaryVersion', 'emulationVersion', 'strategy'].map((name) =>
    stringAt(object, 'spec', name),
  ) as [string, string, string];
  const [binaryVersion, emulationVersion] = [parseSemanticVersion(binary), parseSemanticVersion(emulation)];
  const errors: FieldError[] = stringAt(object, 'spec', 'leaseName') === '' ? [required('spec.leaseName')] : [];
  if (emulation !== '' && emulationVersion === undefined)
    errors.push(invalid('spec.emulationVersion', emulation, 'must be a valid semantic version'));
  if (binary === '') errors.push(required('spec.binaryVersion'));
  else if (binaryVersion === undefined)
    errors.push(invalid('spec.binaryVersion', binary, 'must be a valid semantic version'));
  if (
    binary !== '' &&
    emulation !== '' &&
    compareSemanticVersions(binaryVersion ?? noVersion, emulationVersion ?? noVersion) < 0
  ) {
    errors.push(invalid('spec.binaryVersion', binary, 'must be greater than or equal to `emulationVersion`'));
  }
  if (strategy === '') return [...errors, required('spec.strategy')];
  if (strategy === oldestEmulationVersion && compareSemanticVersions(emulationVersion ?? noVersion, noVersion) === 0) {
    errors.push(required('spec.emulationVersion', "must be specified when `strategy` is 'OldestEmulationVersion'"));
  }
  return [...errors, ...strategyErrors(strategy)];
}

export const leaseCandidate: KindBehavior = {
  allowCreateOnUpdate: true,
  allowUnconditionalUpdate: false,
  validate,
  validateUpdate: (object, old) => [
    ...validate(object),
    ...immutable('spec.leaseName', stringAt(object, 'spec', 'leaseName'), stringAt(old, 'spec', 'leaseName')),
  ],
  ...tableOf(['LeaseName', 'BinaryVersion', 'EmulationVersion'], (object) => [
    stringAt(object, 'spec', 'leaseName'),
    stringAt(object, 'spec', 'binaryVersion'),
    stringAt(object, 'spec', 'emulationVersion'),
  ]),
};
