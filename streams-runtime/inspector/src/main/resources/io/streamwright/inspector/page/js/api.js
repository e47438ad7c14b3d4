const TIMEOUT_MS = 25_000;

/** Returns the JSON at a path under /api, or throws an error with the server's message. */
export async function get(path, parameters = {}) {
  const url = new URL(`api/${path}?${new URLSearchParams(parameters)}`, location.origin + location.pathname);
  const response = await fetch(url, {signal: AbortSignal.timeout(TIMEOUT_MS)});
  const body = await response.json();
  if (!response.ok) {
    throw new Error(body.error);
  }
  return body;
}
