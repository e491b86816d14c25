import type { FieldError } from '../../api/behavior.ts';
import { invalid, tooLong } from '../../api/field-errors.ts';
import { byteLength } from '../../api/text.ts';
import type { Sliced } from '../../base/work.ts';
import { attempt } from '../../base/errors.ts';
import { certificateDetails } from '../../base/x509/certificate-details.ts';
import { decodePem, type PemBlock } from '../../base/x509/pem.ts';

const field = 'spec.trustBundle';
const bundleBytesMax = 1024 * 1024;

const bundleError = (detail: string): FieldError => invalid(field, '<value omitted>', detail);

/** A bundle must consist of distinct CA certificates. It can have thousands, so this pauses after each. */
export function* trustBundleErrors(pem: string): Sliced<readonly FieldError[]> {
  if (byteLength(pem) > bundleBytesMax) return [tooLong(field, bundleBytesMax)];
  const errors: FieldError[] = [];
  const indicesByAnchor = new Map<string, number[]>();
  for (const [index, block] of decodePem(pem).entries()) {
    const problem = anchorProblem(block);
    if (problem !== undefined) errors.push(bundleError(`entry ${index} ${problem}`));
    const anchor = block.bytes.toString('latin1');
    const indices = indicesByAnchor.get(anchor) ?? [];
    indices.push(index);
    indicesByAnchor.set(anchor, indices);
    yield;
  }
  if (errors.length > 0) return errors;
  if (indicesByAnchor.size === 0) return [bundleError('at least one trust anchor must be provided')];
  return [...indicesByAnchor.values()]
    .filter((indices) => indices.length > 1)
    .map((indices) => bundleError(`duplicate trust anchor (indices [${indices.join(' ')}])`));
}

function anchorProblem({ type, hasHeaders, bytes }: PemBlock): string | undefined {
  if (type !== 'CERTIFICATE') return `has bad block type: ${type}`;
  if (hasHeaders) return 'has PEM block headers';
  const parsed = attempt(() => certificateDetails(bytes));
  if (parsed === undefined) return 'does not parse as X.509';
  return parsed.isCa ? undefined : 'does not have the CA bit set';
}
