import type { Ingress } from '../../../generated/types/networking-v1.ts';
import { admissionProblems } from './nginx-admission.ts';

function messages(ingressClassName: string, pathType: string, annotations: object = {}): readonly string[] {
  const rules = [{ http: { paths: [{ path: '/api(/|$)(.*)', pathType, backend: {} }] } }];
  const ingress = { metadata: { annotations }, spec: { ingressClassName, rules } } as unknown as Ingress;
  return admissionProblems(ingress).map(({ message }) => message);
}

test('an Ingress for ingress-nginx is told what that would reject by default', () => {
  const snippet = { 'nginx.ingress.kubernetes.io/configuration-snippet': 'deny all;' };
  expect(messages('nginx', 'Prefix')).toEqual([expect.stringContaining('needs pathType ImplementationSpecific')]);
  expect(messages('nginx', 'ImplementationSpecific', snippet)).toEqual([expect.stringContaining('allow-snippet')]);
  expect(messages('nginx', 'ImplementationSpecific')).toEqual([]);
});
