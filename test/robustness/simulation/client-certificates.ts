import { X509Certificate } from 'node:crypto';
import { must } from '../../../pkg/base/assert.ts';

/** Self-signed certificates of the simulated users. Only their subjects are read. */
const certificates = [
  `-----BEGIN CERTIFICATE-----
MIHEMHgCAQEwBQYDK2VwMA8xDTALBgNVBAMMBHJvb3QwHhcNMjYxMjI5MDQwMjAy
WhcNMjYxMjMwMDQwMjAyWjAPMQ0wCwYDVQQDDARyb290MCowBQYDK2VwAyEAsTND
46MnThK2UUKmz/msVW070dzqc6XJM8mfnVti1i8wBQYDK2VwA0EAi2ZWwio2mUtP
CG9H9Bxj9H8FY3KuBi0LH1Akcgbf3QYsgd3gh7INe2IYdJZfk40DAhPcUw9wPM9w
wyH4/2O1Aw==
-----END CERTIFICATE-----`,
  `-----BEGIN CERTIFICATE-----
MIHIMHwCAQEwBQYDK2VwMBExDzANBgNVBAMMBnRlbmFudDAeFw0yNjEyMjkwNDAy
MDJaFw0yNjEyMzAwNDAyMDJaMBExDzANBgNVBAMMBnRlbmFudDAqMAUGAytlcAMh
AA+NniQbzzwSl5bqzBE/2eJumguvAkuxFYOqvTDk5V0wMAUGAytlcANBAMMfVpqt
vQgQIeYdVf8En7nghNE2DMMxNMTziL3yDQGtxUYZTp/V6fyRqGskYGLa+x3nwK43
SiyEqhqVu9Lk6g8=
-----END CERTIFICATE-----`,
  `-----BEGIN CERTIFICATE-----
MIHCMHYCAQEwBQYDK2VwMA4xDDAKBgNVBAMMA2JvYjAeFw0yNjEyMjkwNDAyMDJa
Fw0yNjEyMzAwNDAyMDJaMA4xDDAKBgNVBAMMA2JvYjAqMAUGAytlcAMhAHpKGZTT
6iI2floau23/TlaIozlSQEJzKLh9ekJpFCwNMAUGAytlcANBAH4ma0enPTx4fIyn
SRP3H0tHpXDJ9kjL6PEh9g/Fk+LajNYuyfn8WhXJfcpmskFRaVoA+uwvHWm8mPvd
/OpgvQo=
-----END CERTIFICATE-----`,
].map((pem) => new X509Certificate(pem));

const bySubject = new Map(certificates.map((certificate) => [certificate.subject, certificate]));

export function certificateOf(commonName: string | undefined): X509Certificate | undefined {
  return commonName === undefined ? undefined : must(bySubject.get(`CN=${commonName}`), 'the user has a certificate');
}
