/** Validation of spec.conversion: the strategy Webhook requires a webhook, None forbids one. */
import { attempt } from '../../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty, textsOf } from '../../../base/json.ts';
import { certificateDetails } from '../../../base/x509/certificate-details.ts';
import { certificateBlocks, decodePem } from '../../../base/x509/pem.ts';
import { clientConfigErrors } from '../admissionregistration/webhooks.ts';
import { at, type FieldError } from '../../behavior.ts';
import { forbidden, invalid, oneOf, required } from '../../field-errors.ts';
import { checkDns1035Label } from '../../names.ts';
import { isEstablished, specOf } from './definition-parts.ts';
import { firstIndex } from '../../list-search.ts';

const path = 'spec.conversion';

export function conversionErrors(spec: JsonObject, old: JsonObject | undefined): readonly FieldError[] {
  const value = spec['conversion'];
  if (!isJsonObject(value)) return [];
  const strategy = textOrEmpty(value['strategy']);
  const errors: FieldError[] = [];
  if (spec['preserveUnknownFields'] === true && strategy !== 'None')
    errors.push(invalid(`${path}.strategy`, strategy, 'must be None if spec.preserveUnknownFields is true'));
  errors.push(...oneOf(`${path}.strategy`, strategy, ['None', 'Webhook']));
  const config = at(value, 'webhook', 'clientConfig');
  const versions = textsOf(at(value, 'webhook', 'conversionReviewVersions'));
  if (strategy !== 'Webhook') {
    if (config !== undefined)
      errors.push(forbidden(`${path}.webhookClientConfig`, 'should not be set when strategy is not set to Webhook'));
    if (versions.length > 0)
      errors.push(
        forbidden(`${path}.conversionReviewVersions`, 'should not be set when strategy is not set to Webhook'),
      );
    return errors;
  }
  if (isJsonObject(config))
    errors.push(
      ...clientConfigErrors(config as never, `${path}.webhookClientConfig`),
      ...bundleErrors(config['caBundle'], old),
    );
  else errors.push(required(`${path}.webhookClientConfig`, 'required when strategy is set to Webhook'));
  const before = textsOf(at(old === undefined ? {} : specOf(old), 'conversion', 'webhook', 'conversionReviewVersions'));
  const knewNone = before.length > 0 && !before.some(isReviewVersion);
  return [...errors, ...reviewVersionErrors(versions, `${path}.conversionReviewVersions`, knewNone)];
}

/**
 * The CA bundle may be set after the CRD is created. An invalid one is rejected only when the CRD is established and
 * had a valid one.
 */
function bundleErrors(bundle: JsonValue | undefined, old: JsonObject | undefined): readonly FieldError[] {
  const problem = bundleProblem(bundle);
  if (problem === undefined || old === undefined || !isEstablished(old) || hasInvalidBundle(old)) return [];
  return [invalid(`${path}.webhookClientConfig.caBundle`, bundle, `unable to load root certificates: ${problem}`)];
}

/** Whether a CRD's conversion webhook has a CA bundle without a certificate. An empty one is valid. */
export function hasInvalidBundle(definition: JsonObject): boolean {
  return bundleProblem(at(specOf(definition), 'conversion', 'webhook', 'clientConfig', 'caBundle')) !== undefined;
}

function bundleProblem(bundle: JsonValue | undefined): string | undefined {
  const bytes = Buffer.from(textOrEmpty(bundle), 'base64');
  if (bytes.length === 0) return undefined;
  const text = bytes.toString();
  if (decodePem(text).length === 0) return 'unable to parse bytes as PEM block';
  const hasCertificate = certificateBlocks(text).some((der) => attempt(() => certificateDetails(der)) !== undefined);
  return hasCertificate ? undefined : 'no valid certificate authority data seen';
}

const reviewVersions = ['v1', 'v1beta1'];
const isReviewVersion = (version: string): boolean => reviewVersions.includes(version);

/** `knewNone`: the old CRD did not list a supported version either. */
function reviewVersionErrors(versions: readonly string[], field: string, knewNone: boolean): readonly FieldError[] {
  if (versions.length === 0) return [required(field)];
  const errors: FieldError[] = [];
  versions.forEach((version, index) => {
    if (firstIndex(versions, version) < index)
      errors.push(invalid(`${field}[${String(index)}]`, version, 'duplicate version'));
    else
      for (const problem of checkDns1035Label(version))
        errors.push(invalid(`${field}[${String(index)}]`, version, problem));
  });
  if (!knewNone && !versions.some(isReviewVersion))
    errors.push(invalid(field, versions, `must include at least one of ${reviewVersions.join(', ')}`));
  return errors;
}
