/* TLS with a client certificate, behind the conventions of send and recv. The server is the benchmark's own, so its
 * certificate is not verified. */
#include <errno.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>

static int tls_trust(X509_STORE_CTX *chain, void *argument) { return 1; }

/* Prepares a socket for the handshake. The PEM file has the certificate and its key. Returns NULL on failure. */
static SSL *tls_new(int fd, const char *pem) {
    static SSL_CTX *context;
    if (!context) {
        context = SSL_CTX_new(TLS_client_method());
        SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
        SSL_CTX_set_read_ahead(context, 1);
        SSL_CTX_set_cert_verify_callback(context, tls_trust, NULL);
        /* The key exchange dominates a handshake's cost, and its default differs between machines. */
        const char *group = getenv("TLS_GROUP") ?: "P-384";
        char groups[64];
        /* The curve of the certificates must be offered too. */
        snprintf(groups, sizeof groups, strcmp(group, "P-256") ? "%s:P-256" : "%s", group);
        if (SSL_CTX_set1_groups_list(context, groups) != 1) return NULL;
        if (SSL_CTX_use_certificate_chain_file(context, pem) != 1
            || SSL_CTX_use_PrivateKey_file(context, pem, SSL_FILETYPE_PEM) != 1) return NULL;
    }
    SSL *tls = SSL_new(context);
    return SSL_set_fd(tls, fd) == 1 ? tls : NULL;
}

static ssize_t tls_result(SSL *tls, int result) {
    if (result > 0) return result;
    int error = SSL_get_error(tls, result);
    errno = error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE ? EAGAIN : ECONNRESET;
    return -1;
}

static ssize_t tls_send(SSL *tls, const char *bytes, size_t n) { return tls_result(tls, SSL_write(tls, bytes, n)); }
static ssize_t tls_recv(SSL *tls, char *bytes, size_t n) { return tls_result(tls, SSL_read(tls, bytes, n)); }
