/** An OIDC provider whose login form accepts any user. */
import Provider from 'oidc-provider';

const { ISSUER, APP_URL } = process.env;
const client = { client_id: 'app', client_secret: 'secret', redirect_uris: [`${APP_URL}/callback`] };
const provider = new Provider(ISSUER, { clients: [client] });
provider.proxy = true;
provider.listen(8080);
