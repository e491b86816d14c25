import type { ErrorPages } from '../model.ts';
import { subrequestSocket } from './auth-rules.ts';
import { backendName, type ConfigFiles } from './config-files.ts';
import { anyOf } from './quoting.ts';

/** HAProxy cannot wait for a page once it has produced an error itself, so such an error gets no page from a backend. */
export function errorPageRules({ statuses, backend, intercepts }: ErrorPages, config: ConfigFiles): readonly string[] {
  const acl = anyOf('replaced-status', 'status', statuses.map(String));
  if (backend === undefined) {
    return [
      ...acl,
      intercepts
        ? 'http-response return status 404 content-type text/plain string "404 page not found\\n" if replaced-status'
        : 'http-response set-var(txn.keeps_status) bool(1)',
      'http-after-response set-status 404 if replaced-status !{ var(txn.keeps_status) -m bool }',
    ];
  }
  if (!intercepts) return [];
  return [
    ...acl,
    // The request is gone when the response arrives.
    "http-request set-var-fmt(txn.error_request) '%[method] %[pathq]'",
    'http-request set-var(txn.error_headers) req.hdrs',
    `http-response lua.fetch-error-page ${subrequestSocket(config)} ${backendName(backend)} if replaced-status`,
  ];
}
