// SimGrid's program of the `echo` suite (bench/echo.ts), with SimGrid's default models.
//
//     echo_simgrid SIMULATED_SECONDS
//
// Prints the messages sent, the CPU seconds, and the messages per successful request.

#include <simgrid/Exception.hpp>
#include <simgrid/s4u.hpp>

#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>

namespace s4u = simgrid::s4u;

constexpr int CLIENTS = 8;
constexpr int PAYLOAD_BYTES = 1024;
constexpr double BYTES_PER_SECOND = 10e9 / 8;
constexpr double LATENCY_SECONDS = 30e-6;
constexpr double SERVICE_SECONDS = 16e-6;
constexpr double TIMEOUT_SECONDS = 1;
constexpr double FLOPS = 1e9;

struct Connection {
  s4u::Mailbox* requests;
  s4u::Mailbox* replies;
};

static long sent = 0;
static long succeeded = 0;
static char payload;

static void send(s4u::Mailbox* mailbox) {
  sent++;
  mailbox->put(&payload, PAYLOAD_BYTES);
}

static void serve(Connection connection) {
  s4u::Actor::self()->daemonize();
  for (;;) {
    connection.requests->get<char>();
    s4u::this_actor::execute(SERVICE_SECONDS * FLOPS);
    send(connection.replies);
  }
}

static void call(Connection connection, double untilSeconds) {
  while (s4u::Engine::get_clock() < untilSeconds) {
    send(connection.requests);
    try {
      connection.replies->get<char>(TIMEOUT_SECONDS);
      succeeded++;
    } catch (const simgrid::TimeoutException&) {
      // The request is not counted, so the suite's check fails.
    }
  }
}

int main(int argc, char** argv) {
  s4u::Engine engine(&argc, argv);
  if (argc != 2) return 2;
  const double untilSeconds = std::atof(argv[1]);

  s4u::NetZone* zone = s4u::create_full_zone("network");
  s4u::Host* server = zone->create_host("server", FLOPS)->set_core_count(CLIENTS)->seal();
  s4u::Host* clients = zone->create_host("clients", FLOPS)->seal();
  const s4u::Link* link = zone->create_link("link", BYTES_PER_SECOND)->set_latency(LATENCY_SECONDS)->seal();
  zone->add_route(clients->get_netpoint(), server->get_netpoint(), nullptr, nullptr, {s4u::LinkInRoute(link)});
  zone->seal();

  for (int i = 0; i < CLIENTS; i++) {
    const std::string number = std::to_string(i);
    const Connection connection{s4u::Mailbox::by_name("requests-" + number),
                                s4u::Mailbox::by_name("replies-" + number)};
    s4u::Actor::create("thread-" + number, server, serve, connection);
    s4u::Actor::create("client-" + number, clients, call, connection, untilSeconds);
  }

  const std::clock_t before = std::clock();
  engine.run();
  const double cpuSeconds = static_cast<double>(std::clock() - before) / CLOCKS_PER_SEC;
  std::printf("%ld %f %f\n", sent, cpuSeconds, static_cast<double>(sent) / succeeded);
}
