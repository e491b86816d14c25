import { keyPairErrors } from './key-pair.ts';
import { createCa } from '../pki/certificates.ts';

test('validates a certificate against its key', async () => {
  const day = 86_400_000;
  const [own, other] = [await createCa('a', 0, day), await createCa('b', 0, day)];
  const block = (type: string): string => `-----BEGIN ${type}-----\nAA==\n-----END ${type}-----\n`;
  const rows: readonly (readonly [certificate: string, key: string, warning?: string])[] = [
    [own.certPem, own.keyPem],
    [`${block('X')}${own.certPem}${other.certPem}`, `${block('EC PARAMETERS')}${own.keyPem}`],
    ['', own.keyPem, 'tls: failed to find any PEM data in certificate input'],
    [
      own.keyPem,
      own.certPem,
      'tls: failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched',
    ],
    [
      block('X') + block('Y'),
      '',
      'tls: failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks of the following types: [X Y]',
    ],
    [own.certPem, 'x', 'tls: failed to find any PEM data in key input'],
    [own.certPem, own.certPem, 'tls: found a certificate rather than a key in the PEM for the private key'],
    [
      own.certPem,
      block('X'),
      'tls: failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping PEM blocks of the following types: [X]',
    ],
    [block('CERTIFICATE'), own.keyPem, 'x509: malformed certificate'],
    [own.certPem, block('PRIVATE KEY'), 'tls: failed to parse private key'],
    [own.certPem, other.keyPem, 'tls: private key does not match public key'],
  ];
  for (const [certificate, key, warning] of rows)
    expect(keyPairErrors(certificate, key)).toEqual(warning === undefined ? [] : [warning]);
});
