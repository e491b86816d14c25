import { type Case, httpCase } from './case.ts';

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

const paths = words(`
  proxy proxy/ proxy// proxy%2F proxy%2Fa proxy?a=b proxy?path=a proxy/a?path=b proxy/?
  proxy/a/b proxy/a/b/ proxy/a%2Fb proxy/a%2fb%2F proxy/%2Fa%2Fb proxy//a//b// proxy/%2F proxy/a%252Fb
  proxy/a/./b proxy/a/../b proxy/a/%2E%2E/b proxy/.. proxy/../../b proxy/a/. proxy/proxy/a
  proxy/a%20b proxy/a+b proxy/a%3Fb=c proxy/a%23b proxy/%41 proxy/%C3%A9 proxy/%FF%2Fa proxy/a%0Ab proxy/a%zz
  proxy/!$&'()*,;=:@[]~ proxy/%21%24%26%2C%3B%3D%3A%40%7E proxy/{a}|^
  proxy/a?z=1&b=%2F&c proxy/a?b=c;d&z=1&e=f proxy/a?b=%zz&c=d proxy/a?b=c+d%20e?f proxy/a?watch=true
  proxy/a?dryRun=All proxy/a?ports=x
  proxy/a/redirect proxy/a%2Fredirect proxy//a/redirect proxy/a/page proxy/a%2Fpage
  proxy/status/204 proxy/status/304 proxy/status/401 proxy/status/404 proxy/status/503`);

const targets = words(`
  pods/running pods/running: pods/running%3A80 pods/running:99 pods/running:0 pods/running:65536
  pods/http:running:80 pods/http:running: pods/https:running:99 pods/ftp:running:80 pods/:running:80 pods/:80
  pods/a:b:c:d pods/ pods/absent pods/unscheduled pods/unmounted pods/waiting pods/terminating
  services/web services/web: services/web:8080 services/web%3Aweb services/web:80 services/web:other
  services/http:web:web services/unready:web services/unready:8080 services/absent services/absent:80 services/
  /api/v1/nodes/NODE:10250 /api/v1/nodes/https:NODE:10250 /api/v1/nodes/http:NODE: /api/v1/nodes/NODE:99
  /api/v1/nodes/absent /api/v1/nodes/ /api/v1/namespaces//pods/running /api/v1/namespaces//services/web:web`);

const kubeletPaths = words(`
  healthz /healthz %2Fhealthz healthz/ping healthz%2Fping pods pods/ runningpods/ configz absent stats/summary
  stats%2Fsummary stats//summary stats/summary/ logs logs/absent containerLogs/streams/running/main
  containerLogs%2Fstreams%2Frunning%2Fmain containerLogs/streams/running/absent containerLogs/streams/absent/main
  exec/streams/absent/main?output=1 exec/streams/running/main`);

const methods = ['HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS', 'TRACE'];
const upgrade = { connection: 'Upgrade', upgrade: 'test' };

export const proxyCases: readonly Case[] = [
  ...['pods/running:80', 'services/web:web'].flatMap((target) => [
    ...paths.map((path) => httpCase('GET', `${target}/${path}`)),
    ...methods.flatMap((method) => [httpCase(method, `${target}/proxy`), httpCase(method, `${target}/proxy/a%2Fb`)]),
    ...['GET', 'POST', 'DELETE'].flatMap((method) => [
      httpCase(method, `${target}/proxy/a`, { headers: { 'content-length': 4 }, body: 'data' }),
      httpCase(method, `${target}/proxy/a`, { headers: { 'transfer-encoding': 'chunked' }, body: 'data' }),
    ]),
    httpCase('GET', `${target}/proxy/a`, { headers: { 'x-test': 'end to end', accept: 'text/csv' } }),
    httpCase('GET', `${target}/proxy/a`, { headers: { 'x-test': 'one hop', connection: 'close, x-test' } }),
    ...['a/upgrade', 'a%2Fupgrade', 'status/404', 'a/redirect', 'a'].map((path) =>
      httpCase('GET', `${target}/proxy/${path}`, { headers: upgrade }),
    ),
  ]),
  ...['', '/a%2Fredirect', '/a/page'].map((path) => httpCase('GET', `pods/running%3A80/proxy${path}`)),
  httpCase('GET', 'pods/running:99/proxy/', { headers: upgrade }),
  ...targets.map((target) => httpCase('GET', `${target}/proxy/healthz`)),
  ...kubeletPaths.map((path) => httpCase('GET', `/api/v1/nodes/NODE/proxy/${path}`)),
];
