// DocFX passes a query to Lunr as query syntax, so "--wait" is an error and "akka.zab.tick-time" finds nothing.
// The template has no hook for queries, so they are reduced to their words on the way to the search worker.
const post = Worker.prototype.postMessage
Worker.prototype.postMessage = function (message, ...rest) {
    post.call(this, message?.q ? { q: message.q.replace(/[^\w*]+/g, ' ').trim() } : message, ...rest)
}

export default {}
