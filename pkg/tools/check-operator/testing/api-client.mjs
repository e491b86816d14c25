// The API client of the test operators. It has no dependencies, so that they start quickly.
import { readFileSync } from 'node:fs';
import https from 'node:https';
import { json } from 'node:stream/consumers';

const { clusters, users } = JSON.parse(readFileSync(process.env.KUBECONFIG, 'utf8'));
const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
const agent = new https.Agent({ keepAlive: true, ca: Buffer.from(ca, 'base64') });
const headers = { authorization: `Bearer ${users[0].user.token}`, 'content-type': 'application/json' };

export const send = (method, path, body) =>
  new Promise((resolve, reject) => {
    https
      .request(server + path, { method, headers, agent }, resolve)
      .on('error', reject)
      .end(JSON.stringify(body));
  });

/** Resolves to undefined for 404. */
export async function api(method, path, body) {
  const response = await send(method, path, body);
  const result = await json(response);
  if (response.statusCode === 404) return undefined;
  if (response.statusCode >= 400) throw new Error(`${method} ${path}: ${result.message}`);
  return result;
}
