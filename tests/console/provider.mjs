// A provider of OpenID Connect on loopback: the package oidc-provider, with a small log-in page.
//
//   node provider.mjs OUT STATE REDIRECT     prints its issuer
//
// OUT has node_modules. The JSON file STATE is read for each request. It has `people` (claims by
// subject), and may have a `fault`, which spoils the answers of the provider.

import { createHmac, createPrivateKey, generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [out, state_file, redirect] = process.argv.slice(2);
const source = createRequire(join(out, "package.json")).resolve("oidc-provider");
const { default: Provider } = await import(pathToFileURL(source));
const state = () => JSON.parse(readFileSync(state_file, "utf8"));
// A key object from the generator shares a lock with the generator. Node can deadlock if the
// garbage collector frees the generator during an export. A key from PEM has its own lock.
const new_key = () => createPrivateKey(generateKeyPairSync("rsa", {
  modulusLength: 2048,
  publicKeyEncoding: { type: "spki", format: "pem" },
  privateKeyEncoding: { type: "pkcs8", format: "pem" },
}).privateKey);
const key = new_key();

const server = createServer().listen(0, "127.0.0.1");
await once(server, "listening");
const issuer = `http://127.0.0.1:${server.address().port}`;
const provider = new Provider(issuer, {
  clients: [{ client_id: "zdfs", client_secret: "a secret: 100%", redirect_uris: [redirect] }],
  jwks: { keys: [{ ...key.export({ format: "jwk" }), kid: "one" }] },
  cookies: { keys: ["only for tests"] },
  pkce: { required: () => true },
  claims: { profile: ["preferred_username", "groups"], email: ["email", "email_verified"] },
  features: { devInteractions: { enabled: false }, rpInitiatedLogout: { enabled: false } },
  ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
  renderError: (context, error) => { context.body = JSON.stringify(error); },
  findAccount: (context, sub) =>
    ({ accountId: sub, claims: () => ({ ...state().people[sub], sub }) }),
});

const encoded = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
const signers = {
  own: ["RS256", (text) => sign("sha256", text, key)],
  stranger: ["RS256", (text) => sign("sha256", text, new_key())],
  none: ["none", () => Buffer.alloc(0)],
  secret: ["HS256", (text) => createHmac("sha256", "a secret: 100%").update(text).digest()],
};

// `fault`: other `claims` in the ID token, or another `signer` of it.
function spoilt(token, { claims, signer = "own" }) {
  const [alg, signature] = signers[signer];
  const told = JSON.parse(Buffer.from(token.split(".")[1], "base64url"));
  const text = `${encoded({ alg, kid: "one" })}.${encoded({ ...told, ...claims })}`;
  return `${text}.${signature(Buffer.from(text)).toString("base64url")}`;
}

async function log_in({ req, res, query }) {
  const { params } = await provider.interactionDetails(req, res);
  if (!(query.person in state().people)) {
    return provider.interactionResult(req, res, { error: "access_denied" });
  }
  const grant = new provider.Grant({ accountId: query.person, clientId: "zdfs" });
  grant.addOIDCScope(params.scope);
  return provider.interactionResult(req, res,
    { login: { accountId: query.person }, consent: { grantId: await grant.save() } });
}

provider.use(async (context, next) => {
  const { fault } = state();
  if (fault?.status) {
    context.status = fault.status;
  } else if (!context.path.startsWith("/interaction/")) {
    await next();
    if (fault && context.body?.id_token) {
      context.body.id_token = spoilt(context.body.id_token, fault);
    }
  } else if (context.query.person) {
    context.redirect(await log_in(context));
  } else {
    context.body = "<form><label>Person <input name=person></label><button>Go</button></form>";
  }
});
server.on("request", provider.callback());
console.log(issuer);
