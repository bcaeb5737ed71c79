//! A static file server for one folder, on loopback and for no other name: a page elsewhere that points a name of its
//! own at 127.0.0.1 gets 403.

use std::{
    collections::{BTreeMap, HashMap},
    fs, io,
    net::TcpListener,
    path::{Component, Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use bytes::Bytes;
use http_body_util::Full;
use hyper::{
    HeaderMap, Method, Request, Response, StatusCode,
    header::{CACHE_CONTROL, CONTENT_TYPE, HOST, HeaderValue},
    server::conn::http1,
    service::service_fn,
};
use hyper_util::rt::TokioIo;
use tokio::time::sleep;

/// A folder that is served.
#[derive(Debug)]
pub struct Site {
    /// Free of links, so that what a path leads to can be compared with it.
    folder: PathBuf,
    /// Headers by name, by the beginning of a file's name: `*` are those of every answer, and `a-*` take their place.
    headers: BTreeMap<String, HeaderMap>,
    port: u16,
}

type Answer = Response<Full<Bytes>>;

/// Takes the port. Port 0 takes any free one. Whoever connects before anything is served waits for it.
pub fn listen(port: u16) -> Result<TcpListener, String> {
    TcpListener::bind(("127.0.0.1", port)).map_err(|why| match why.kind() {
        io::ErrorKind::AddrInUse => {
            format!("port {port} is in use: stop what listens there, or take another with --port")
        }
        _ => format!("cannot listen on 127.0.0.1:{port}: {why}"),
    })
}

/// The headers are in a file beside the page, because the browser tests serve the page under the same ones.
pub fn site(folder: &Path, headers: &Path, port: u16) -> Result<Site, String> {
    let folder = folder.canonicalize().map_err(|why| format!("{}: {why}", folder.display()))?;
    let text = fs::read_to_string(headers).map_err(|why| format!("{}: {why}", headers.display()))?;
    let texts: BTreeMap<String, HashMap<String, String>> =
        serde_json::from_str(&text).map_err(|why| format!("{}: {why}", headers.display()))?;
    let parsed = texts.into_iter().map(|(begun, texts)| Ok((begun, HeaderMap::try_from(&texts)?)));
    let headers =
        parsed.collect::<Result<_, hyper::http::Error>>().map_err(|why| format!("{}: {why}", headers.display()))?;
    Ok(Site { folder, headers, port })
}

/// Answers until the process ends. Each connection is a task of its own: a browser keeps several open that it asks nothing
/// on, and none of them may keep another waiting.
pub fn serve(listener: TcpListener, site: Site) -> io::Result<!> {
    listener.set_nonblocking(true)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let (listener, site) = (tokio::net::TcpListener::from_std(listener)?, Arc::new(site));
        loop {
            let Ok((stream, _)) = listener.accept().await else {
                // Out of descriptors, as a rule: some will be closed.
                sleep(Duration::from_millis(100)).await;
                continue;
            };
            let site = Arc::clone(&site);
            tokio::spawn(async move {
                let answer = service_fn(async |request| Ok::<_, !>(site.answer(&request)));
                // A browser that went away while we answered is no failure of ours.
                let _ = http1::Builder::new().serve_connection(TokioIo::new(stream), answer).await;
            });
        }
    })
}

impl Site {
    fn answer<B>(&self, request: &Request<B>) -> Answer {
        let host = request.headers().get(HOST).and_then(|host| host.to_str().ok());
        if !host.is_some_and(|host| self.is_ours(host)) {
            return self.words(StatusCode::FORBIDDEN, "this server answers to 127.0.0.1 and localhost only");
        }
        if !matches!(*request.method(), Method::GET | Method::HEAD) {
            return self.words(StatusCode::METHOD_NOT_ALLOWED, "this server only has files");
        }
        let found = self.path_of(request.uri().path()).and_then(|path| Some((fs::read(&path).ok()?, path)));
        match found {
            Some((bytes, path)) => self.file(&path, bytes),
            None => self.words(StatusCode::NOT_FOUND, "there is no such file"),
        }
    }

    fn is_ours(&self, host: &str) -> bool {
        let host = host.to_ascii_lowercase();
        ["127.0.0.1", "localhost"]
            .iter()
            .any(|name| host == format!("{name}:{}", self.port) || (self.port == 80 && host == *name))
    }

    /// The file that a URL's path means: one below the folder, whatever the URL tries.
    fn path_of(&self, path: &str) -> Option<PathBuf> {
        let relative = PathBuf::from(percent_decoded(path.strip_prefix('/')?)?);
        if relative.components().any(|part| !matches!(part, Component::Normal(_))) {
            return None;
        }
        let mut path = self.folder.join(relative).canonicalize().ok()?;
        if path.is_dir() {
            path = path.join("index.html").canonicalize().ok()?;
        }
        (path.starts_with(&self.folder) && path.is_file()).then_some(path)
    }

    fn file(&self, path: &Path, bytes: Vec<u8>) -> Answer {
        let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        self.response(StatusCode::OK, name, media_type(path), bytes.into())
    }

    fn words(&self, status: StatusCode, text: &'static str) -> Answer {
        self.response(status, "", "text/plain; charset=utf-8", text.into())
    }

    fn response(&self, status: StatusCode, file: &str, media: &'static str, body: Bytes) -> Answer {
        let mut answer = Response::new(Full::new(body));
        *answer.status_mut() = status;
        let headers = answer.headers_mut();
        // `*` sorts before every name.
        let those = self.headers.iter().filter(|(begun, _)| file.starts_with(begun.trim_end_matches('*')));
        headers.extend(those.flat_map(|(_, headers)| headers.clone()));
        headers.insert(CONTENT_TYPE, HeaderValue::from_static(media));
        headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
        answer
    }
}

/// `None` where the escapes are broken or give bytes that no name of ours has.
fn percent_decoded(text: &str) -> Option<String> {
    let mut bytes = Vec::with_capacity(text.len());
    let mut rest = text.bytes();
    while let Some(byte) = rest.next() {
        bytes.push(match byte {
            b'%' => {
                let digits = [rest.next()?, rest.next()?];
                let digits =
                    str::from_utf8(&digits).ok().filter(|digits| digits.bytes().all(|d| d.is_ascii_hexdigit()))?;
                u8::from_str_radix(digits, 16).ok()?
            }
            byte => byte,
        });
    }
    let text = String::from_utf8(bytes).ok()?;
    // On Windows a backslash parts folders and a colon names drives and streams.
    (!text.contains(['\0', '\\', ':'])).then_some(text)
}

/// A module with the wrong type does not run, and wasm with the wrong one does not stream.
fn media_type(path: &Path) -> &'static str {
    match path.extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("js" | "mjs") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("json" | "map") => "application/json",
        Some("webmanifest") => "application/manifest+json",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("webp") => "image/webp",
        Some("ico") => "image/x-icon",
        Some("woff2") => "font/woff2",
        Some("txt" | "md") => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests;
