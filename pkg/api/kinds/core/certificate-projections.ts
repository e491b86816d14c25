/** Rules for the projected volume sources clusterTrustBundle and podCertificate. */
import type { ClusterTrustBundleProjection, PodCertificateProjection } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { invalid, invalidAll, notSupported, required } from '../../field-errors.ts';
import { validateLabelSelector } from '../../selectors/validate-selector.ts';
import { checkTrustBundleName } from '../certificates/cluster-trust-bundle.ts';
import {
  lifetimeSecondsMax,
  lifetimeSecondsMin,
  userAnnotationErrors,
} from '../certificates/pod-certificate-request.ts';
import { signerNameErrors } from '../certificates/signer-name.ts';
import { freePathErrors } from './volume-sources.ts';

/** Reserves a path in the volume, and returns an error if another source has it. */
type ClaimPath = (path: string) => readonly FieldError[];

const keyTypes = ['RSA3072', 'RSA4096', 'ECDSAP256', 'ECDSAP384', 'ECDSAP521', 'ED25519'];

export function trustBundleSourceErrors(
  source: ClusterTrustBundleProjection,
  field: string,
  claim: ClaimPath,
): readonly FieldError[] {
  const { path } = source;
  return [
    ...selectionErrors(source, field),
    ...(path === '' ? [required(`${field}.path`)] : freePathErrors(path, `${field}.path`)),
    ...claim(path),
  ];
}

function selectionErrors(source: ClusterTrustBundleProjection, field: string): readonly FieldError[] {
  const { name, signerName, labelSelector } = source;
  if (name !== undefined && signerName !== undefined) {
    const shown = {
      Name: name,
      SignerName: signerName,
      LabelSelector: labelSelector ?? null,
      Optional: source.optional ?? null,
      Path: source.path,
    };
    return [invalid(field, shown, 'only one of name and signerName may be used')];
  }
  if (signerName !== undefined)
    return [
      ...(signerName === '' ? [required(`${field}.signerName`, 'must be a valid signer name')] : []),
      ...signerNameErrors(signerName, `${field}.signerName`),
      ...validateLabelSelector(labelSelector, `${field}.labelSelector`),
    ];
  if (name === undefined) return [required(field, 'either name or signerName must be specified')];
  const impliedSigner = name.slice(0, Math.max(0, name.lastIndexOf(':'))).replaceAll(':', '/');
  const details = checkTrustBundleName(name, impliedSigner).map(
    (text) => `not a valid clustertrustbundlename: ${text}`,
  );
  return [
    ...(name === '' ? [required(`${field}.name`, 'must be a valid object name')] : []),
    ...invalidAll(`${field}.name`, name, details),
    ...(labelSelector === undefined
      ? []
      : [invalid(`${field}.labelSelector`, labelSelector, 'labelSelector must be unset if name is specified')]),
  ];
}

export function podCertificateSourceErrors(
  source: PodCertificateProjection,
  field: string,
  claim: ClaimPath,
): readonly FieldError[] {
  const { signerName = '', keyType = '' } = source;
  const paths = (['credentialBundlePath', 'keyPath', 'certificateChainPath'] as const)
    .map((name) => ({ name, path: source[name] ?? '' }))
    .filter(({ path }) => path !== '');
  return [
    ...signerNameErrors(signerName, `${field}.signerName`),
    ...userAnnotationErrors(source.userAnnotations, `${field}.userAnnotations`),
    ...(keyTypes.includes(keyType) ? [] : [notSupported(`${field}.keyType`, keyType, keyTypes)]),
    ...lifetimeErrors(source.maxExpirationSeconds, lifetimeSecondsMax(signerName), `${field}.maxExpirationSeconds`),
    ...paths.flatMap(({ name, path }) => [...freePathErrors(path, `${field}.${name}`), ...claim(path)]),
    ...(paths.length === 0
      ? [required(field, 'specify at least one of credentialBundlePath, keyPath, and certificateChainPath')]
      : []),
  ];
}

function lifetimeErrors(seconds: number | undefined, secondsMax: number, field: string): readonly FieldError[] {
  if (seconds === undefined || (seconds >= lifetimeSecondsMin && seconds <= secondsMax)) return [];
  const bound = seconds > secondsMax ? `<= ${secondsMax}` : `>= ${lifetimeSecondsMin}`;
  return [invalid(field, seconds, `if provided, maxExpirationSeconds must be ${bound}`)];
}
