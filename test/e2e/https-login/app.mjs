/** An application that greets the user whom the provider has logged in. It reaches the provider at the issuer's URL. */
import { createServer } from 'node:http';
import * as oidc from 'openid-client';

const { ISSUER, APP_URL } = process.env;
const pkceCodeVerifier = oidc.randomPKCECodeVerifier();

async function respond(request, response) {
  const config = await oidc.discovery(new URL(ISSUER), 'app', undefined, oidc.ClientSecretBasic('secret'));
  const url = new URL(request.url, APP_URL);
  if (url.pathname === '/callback') {
    const tokens = await oidc.authorizationCodeGrant(config, url, { pkceCodeVerifier });
    const { sub, iss } = tokens.claims();
    response.end(`Hello, ${sub} from ${iss}`);
    return;
  }
  const login = oidc.buildAuthorizationUrl(config, {
    redirect_uri: `${APP_URL}/callback`,
    scope: 'openid',
    code_challenge: await oidc.calculatePKCECodeChallenge(pkceCodeVerifier),
    code_challenge_method: 'S256',
  });
  response.writeHead(302, { location: login.href }).end();
}

createServer((request, response) => {
  respond(request, response).catch((err) => response.writeHead(502).end(`${err}: ${err.cause}`));
}).listen(8080);
