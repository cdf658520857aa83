// ns-3's program of the `echo` suite (bench/echo.ts): UDP over IPv4 on a point-to-point link. All addresses
// and sockets are simulated.
//
//     echo_ns3 SIMULATED_SECONDS
//
// Prints the messages sent, the CPU seconds, and the messages per successful request.

#include <ns3/core-module.h>
#include <ns3/internet-module.h>
#include <ns3/network-module.h>
#include <ns3/point-to-point-module.h>

#include <cstdio>
#include <cstdlib>
#include <ctime>

using namespace ns3;

constexpr int CLIENTS = 8;
constexpr int PAYLOAD_BYTES = 1024;
constexpr int SERVICE_MICROS = 16;
constexpr int TIMEOUT_SECONDS = 1;
constexpr uint16_t PORT = 7;

static long sent = 0;
static long succeeded = 0;

static void sendTo(Ptr<Socket> socket, Address to) {
  sent++;
  socket->SendTo(Create<Packet>(PAYLOAD_BYTES), 0, to);
}

// ns-3 has no CPU model, so the service time is a plain delay.
static void serve(Ptr<Socket> socket) {
  Address from;
  while (socket->RecvFrom(from)) Simulator::Schedule(MicroSeconds(SERVICE_MICROS), &sendTo, socket, from);
}

struct Client {
  Ptr<Socket> socket;
  Address server;
  EventId timeout;

  void call() {
    sendTo(socket, server);
    timeout = Simulator::Schedule(Seconds(TIMEOUT_SECONDS), &Client::call, this);
  }

  void receive(Ptr<Socket>) {
    while (socket->Recv()) {
      // `Cancel` would leave the event in the scheduler until it is due, which is slower.
      Simulator::Remove(timeout);
      succeeded++;
      call();
    }
  }
};

int main(int argc, char** argv) {
  if (argc != 2) return 2;

  NodeContainer nodes(2);
  InternetStackHelper().Install(nodes);
  PointToPointHelper link;
  link.SetDeviceAttribute("DataRate", StringValue("10Gbps"));
  link.SetChannelAttribute("Delay", StringValue("30us"));
  const NetDeviceContainer devices = link.Install(nodes);
  const Ipv4InterfaceContainer interfaces = Ipv4AddressHelper("192.0.2.0", "255.255.255.0").Assign(devices);

  Ptr<Socket> server = Socket::CreateSocket(nodes.Get(0), UdpSocketFactory::GetTypeId());
  server->Bind(InetSocketAddress(Ipv4Address::GetAny(), PORT));
  server->SetRecvCallback(MakeCallback(&serve));

  Client clients[CLIENTS];
  for (Client& client : clients) {
    client.socket = Socket::CreateSocket(nodes.Get(1), UdpSocketFactory::GetTypeId());
    client.socket->Bind();
    client.socket->SetRecvCallback(MakeCallback(&Client::receive, &client));
    client.server = InetSocketAddress(interfaces.GetAddress(0), PORT);
    Simulator::Schedule(MicroSeconds(1), &Client::call, &client);
  }

  Simulator::Stop(Seconds(std::atof(argv[1])));
  const std::clock_t before = std::clock();
  Simulator::Run();
  const double cpuSeconds = static_cast<double>(std::clock() - before) / CLOCKS_PER_SEC;
  std::printf("%ld %f %f\n", sent, cpuSeconds, static_cast<double>(sent) / succeeded);
  Simulator::Destroy();
}
