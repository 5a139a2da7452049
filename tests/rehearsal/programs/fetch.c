// SPDX-License-Identifier: Apache-2.0
// Resolves a host with the C library that it is linked to, and prints the HTTP response of the first address.
#include <netdb.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

int main(int argc, char **argv) {
    if (argc != 3) {
        fputs("usage: fetch HOST PORT\n", stderr);
        return 2;
    }
    struct addrinfo hints = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct addrinfo *address;
    int error = getaddrinfo(argv[1], argv[2], &hints, &address);
    if (error != 0) {
        fprintf(stderr, "getaddrinfo: %s\n", gai_strerror(error));
        return 1;
    }
    int server = socket(address->ai_family, SOCK_STREAM, 0);
    if (connect(server, address->ai_addr, address->ai_addrlen) != 0) {
        perror("connect");
        return 1;
    }
    dprintf(server, "GET / HTTP/1.0\r\n\r\n");
    char buffer[1024];
    ssize_t length;
    while ((length = read(server, buffer, sizeof buffer)) > 0) {
        fwrite(buffer, 1, (size_t) length, stdout);
    }
    return length < 0;
}
