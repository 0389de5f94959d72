/** Runs all transport benchmarks in sequence. */
await import('./tcp.js');
await import('./websocket.js');
await import('./nats.js');
