/** With Trusted Types, a browser starts a worker only from a URL that a policy has approved. */
declare const trustedTypes:
  | {
      createPolicy(
        name: string,
        rules: { readonly createScriptURL: (url: string) => string },
      ): { createScriptURL(url: string): string };
    }
  | undefined;

/** Approves a script URL in the dashboard's own directory. Throws for any other URL. */
export function trustedScript(url: URL): string {
  const directory = new URL('.', document.baseURI).href;
  const check = (text: string): string => {
    if (text.startsWith(directory)) return text;
    throw new Error(`refusing to load a script from another directory: ${text}`);
  };
  if (typeof trustedTypes === 'undefined') return check(url.href);
  return trustedTypes.createPolicy('own-scripts', { createScriptURL: check }).createScriptURL(url.href);
}
