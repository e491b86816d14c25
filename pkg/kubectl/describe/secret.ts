import type { Secret } from '../../generated/types/core-v1.ts';
import { fromBase64 } from '../base64.ts';
import { withoutEvents } from './describer.ts';
import { labelsAndAnnotations, nameLines } from './metadata.ts';

/** Shows only the sizes of values, except for a service account token. */
export const secret = withoutEvents<Secret>((lines, { metadata, type, data = {} }) => {
  nameLines(lines, metadata);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, '');
  lines.add(0, 'Type:', type);
  for (const line of ['', 'Data', '====']) lines.add(0, line);
  for (const key of Object.keys(data).sort()) {
    const bytes = fromBase64(data[key] ?? '');
    const isToken = key === 'token' && type === 'kubernetes.io/service-account-token';
    lines.add(0, `${key}:`, isToken ? new TextDecoder().decode(bytes) : `${bytes.length} bytes`);
  }
});
