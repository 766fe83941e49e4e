// An OpenID provider on loopback. Its login page takes any password; "ann" is in the group "ops".
// Arguments: the library's entry file, the port, the client's secret, its redirect URI.
import { pathToFileURL } from 'node:url';

const [library, port, secret, redirect] = process.argv.slice(2);
const { default: Provider } = await import(pathToFileURL(library));

new Provider(`http://localhost:${port}`, {
  clients: [{ client_id: 'walrus', client_secret: secret, redirect_uris: [redirect], token_endpoint_auth_method: 'client_secret_post' }],
  claims: { openid: ['sub'], profile: ['groups'], email: ['email'] },
  findAccount: (_, id) => ({ accountId: id, claims: () => ({ sub: id, groups: id === 'ann' ? ['staff', 'ops'] : ['staff'] }) }),
}).listen(Number(port), '127.0.0.1', () => console.log('ready'));
