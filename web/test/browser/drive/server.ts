/** A static host as plain as any: files, their types, and the security header a careful host would send. */

import { readFileSync, statSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, extname, join, normalize, sep } from 'node:path';
import { text } from 'node:stream/consumers';
import { IS_PLAIN } from './effort.js';

/**
 * What any careful host of the page sends, by the beginning of a file's name, the more particular last. The playground's
 * own server reads the same file.
 */
const HEADERS = Object.entries(
  JSON.parse(readFileSync(new URL('../../../headers.json', import.meta.url), 'utf8')) as Record<
    string,
    Record<string, string>
  >,
);

/** Where browsers send what the policy kept from happening. */
const REPORTS = '/reports';
const POLICY = 'Content-Security-Policy';

function headersOf(file: string): Record<string, string> {
  const those = HEADERS.filter(([begun]) => basename(file).startsWith(begun.replace(/\*$/, '')));
  const headers: Record<string, string> = Object.assign({}, ...those.map(([, headers]) => headers));
  return { ...headers, [POLICY]: `${headers[POLICY]}; report-uri ${REPORTS}` };
}

const TYPES: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.wasm': 'application/wasm',
  '.svg': 'image/svg+xml',
};

export interface StaticServer {
  origin: string;
  /** Whatever broke the security policy, in the page or in a Worker, as the browser tells it. */
  reports: string[];
  /** From now on that is what becomes of every request. */
  answerBy(answer: RequestListener): void;
  close(): Promise<void>;
}

interface Hosting {
  /** A script that runs before each Worker's own. */
  inWorker?: string;
  /** A host that sends none of the headers. */
  isBare?: boolean;
  /** Files of which it never answers anything. */
  silentOn?: RegExp;
  /** The browser may keep the files that have a hash in their name. Not where a test takes files or the host away. */
  isCached?: boolean;
}

export async function serve(
  folder: string,
  { inWorker = '', isBare = false, silentOn, isCached = false }: Hosting = {},
): Promise<StaticServer> {
  const reports: string[] = [];
  // A service worker keeps what was built, and no other file. Where the host stays, it would copy 9 MB for nobody.
  const keepsNothing = inWorker !== '' || (isCached && IS_PLAIN);
  const server = createServer(async (request, response) => {
    if (request.url === REPORTS) {
      reports.push(await text(request));
      return void response.writeHead(204).end();
    }
    const path = normalize(decodeURIComponent((request.url ?? '/').split('?', 1)[0]!));
    const file = join(folder, path.endsWith(sep) ? `${path}index.html` : path);
    if (silentOn?.test(basename(file))) return;
    if (!file.startsWith(folder + sep) || !isFile(file)) return void response.writeHead(404).end();
    response.writeHead(200, {
      'content-type': TYPES[extname(file)] ?? 'application/octet-stream',
      ...(isBare ? {} : headersOf(file)),
      'cache-control': isCached && path.startsWith(`${sep}assets${sep}`) ? 'max-age=31536000, immutable' : 'no-store',
    });
    if (keepsNothing && basename(file) === 'offline.js') response.end();
    else if (inWorker && /^worker-.*\.js$/.test(basename(file)))
      response.end(`${inWorker};\n${readFileSync(file, 'utf8')}`);
    // In one piece: a stream goes to another thread and back for every 64 KiB.
    else response.end(readFileSync(file));
  });
  return {
    origin: `http://127.0.0.1:${await listen(server)}`,
    reports,
    answerBy: answer => void server.removeAllListeners('request').on('request', answer),
    close: () => close(server),
  };
}

const usedPorts = new Set<number>();

/** Never at the same port twice: a browser that goes on would find what an earlier test stored at that origin. */
async function listen(server: Server): Promise<number> {
  for (;;) {
    await new Promise<void>(listening => server.listen(0, '127.0.0.1', listening));
    const { port } = server.address() as AddressInfo;
    if (!usedPorts.has(port)) {
      usedPorts.add(port);
      return port;
    }
    await close(server);
  }
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function close(server: Server): Promise<void> {
  server.closeAllConnections();
  return new Promise(closed => server.close(() => closed()));
}
