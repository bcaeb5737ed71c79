/**
 * The page without a network: a service worker that keeps every built file. It is a script of its own beside the page.
 *
 * What the host answers in time counts: who is online sees the newest page, under the headers of today. What is kept is for
 * when no answer comes, and for a page that is still open when its host has another build: that one lacks the old files.
 *
 * A file is only kept if it is, byte for byte, the one that was built, so what is kept fits together. The build writes in here
 * which files there are: another build is another worker, and the browser looks for one whenever it opens the page.
 */

/** Each file, relative to this script, with the digest of its bytes. The page comes last: once it is kept, all that it needs is. */
declare const __FILES__: [file: string, integrity: string][];
declare const registration: ServiceWorkerRegistration;
declare const clients: { claim(): Promise<void> };

type Extendable = Event & { waitUntil(what: Promise<unknown>): void };
type Fetching = Extendable & { request: Request; respondWith(answer: Promise<Response>): void };

/** Other copies of the page at the same origin have stores of their own. */
const KEPT = `ottla ${registration.scope}`;
/** Without what makes no difference to a host of files. */
const addressOf = (url: string) =>
  new URL(url, location.href).href.replace(/[?#].*$/, '').replace(/\/index\.html$/, '/');
const files = new Map(__FILES__.map(([file, integrity]) => [addressOf(file), integrity]));
/** Files whose names change with what is in them. */
const ASSETS = addressOf('./assets/');
/** For the beginning of an answer. On a network that loses everything, the browser itself waits for minutes. */
const PATIENCE_MS = 5_000;
/** The host was waited for in vain: not again for each file of the page. */
let isSilent = false;

async function keepAll(): Promise<void> {
  const kept = await caches.open(KEPT);
  for (const [address, integrity] of files) {
    const isLasting = address.startsWith(ASSETS);
    if (isLasting && (await kept.match(address, { ignoreVary: true }))) continue;
    await kept.add(new Request(address, { integrity, cache: isLasting ? 'default' : 'no-cache' }));
  }
}

/** Once no tab has the page that needed them. */
async function dropOld(): Promise<void> {
  const kept = await caches.open(KEPT);
  const requests = await kept.keys();
  // Some may be those of a newer build, which drops the old ones in its turn.
  if (registration.installing ?? registration.waiting) return;
  for (const request of requests) if (!files.has(request.url)) await kept.delete(request);
}

/** Many hosts send their front page, as if all were well, for a file that they lack. */
const isAsset = ({ ok, headers }: Response) => ok && !headers.get('content-type')?.startsWith('text/html');

const keptAt = (address: string) => caches.match(address, { cacheName: KEPT, ignoreVary: true }).catch(() => undefined);

async function answer(request: Request, address: string): Promise<Response> {
  const atOnce = isSilent && request.mode !== 'navigate' && (await keptAt(address));
  if (atOnce) return atOnce;
  const asked = fetch(request).catch(() => undefined);
  const answered = await Promise.race([asked, new Promise<null>(late => setTimeout(late, PATIENCE_MS, null))]);
  isSilent = answered === null;
  if (answered && (isAsset(answered) || !address.startsWith(ASSETS))) return answered;
  return (await keptAt(address)) ?? (await asked) ?? Response.error();
}

addEventListener('install', event => (event as Extendable).waitUntil(keepAll()));
// The page of a first visit was opened without this worker, and has most of its files still to load.
addEventListener('activate', event => (event as Extendable).waitUntil(Promise.all([clients.claim(), dropOld()])));
addEventListener('fetch', event => {
  const fetching = event as Fetching;
  const { method, url } = fetching.request;
  const address = addressOf(url);
  if (method === 'GET' && (files.has(address) || address.startsWith(ASSETS)))
    fetching.respondWith(answer(fetching.request, address));
});
