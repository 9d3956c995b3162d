// SPDX-License-Identifier: Apache-2.0
#include "sim/real/routed_transport.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_replace.h>

#include <map>
#include <sstream>
#include <utility>

namespace atomix::sim::real {
namespace {

class routed_transport final : public net::transport, private net::connection_handler {
 public:
  routed_transport(net::transport& tcp, host_routes routes, std::function<void()> before_frames)
      : tcp_(tcp), routes_(std::move(routes)), before_frames_(std::move(before_frames)) {}

  absl::StatusOr<net::address> listen(
      const net::address& local, net::connection_handler& handler) override {
    auto bound = routes_.to_bind(local);
    if (bound.ok()) bound = tcp_.listen(*bound, handler);
    if (!bound.ok()) return bound;
    net::address shown{local.host, bound->port};
    listeners_.emplace(shown, *bound);
    if (routes_.is_node() || !is_wildcard(local)) return shown;
    // A wildcard address includes the shared loopback. The first host to ask gets the port
    // there.
    if (const auto shared = tcp_.listen({"127.0.0.1", shown.port}, handler); shared.ok())
      listeners_.emplace(shown, *shared);
    return shown;
  }

  void stop_listening(const net::address& bound) override {
    while (const auto listener = listeners_.extract(bound))
      tcp_.stop_listening(listener.mapped());
  }

  net::connection_id dial(const net::address& remote, net::connection_handler& handler) override {
    const std::optional<host_port> to = routes_.route_to(remote);
    if (!to && !routes_.is_node()) return tcp_.dial(remote, handler);
    const net::connection_id id = tcp_.dial(routes_.all().door(), *this);
    const std::string route = to ? absl::StrCat(routes_.self(), " ", to->host, " ", to->port) : "";
    dialled_.emplace(id, dialled{&handler, remote.to_string(), route});
    return id;
  }

  void send(net::connection_id id, std::string frames) override {
    const auto found = dialled_.find(id);
    if (found == dialled_.end() || found->second.is_open) return tcp_.send(id, std::move(frames));
    found->second.early += frames;
  }

  [[nodiscard]] std::size_t unsent_bytes(net::connection_id id) const override {
    return tcp_.unsent_bytes(id);
  }

  void close(net::connection_id id) override {
    dialled_.erase(id);
    tcp_.close(id);
  }

 private:
  struct dialled {
    net::connection_handler* handler;
    std::string remote;
    std::string route;       // empty: there is no such host, and the proxy refuses it
    std::string early = {};  // bytes that were sent before the connection opened
    bool is_open = false;
  };

  void opened(net::connection_id id, const std::string& /*remote*/) override {
    std::string first;
    net::append_frame(first, net::frame_type::user_message, dialled_.at(id).route);
    tcp_.send(id, std::move(first));
  }

  void received(net::connection_id id, std::vector<net::frame> frames) override {
    if (before_frames_) before_frames_();
    dialled& one = dialled_.at(id);
    if (one.is_open) return one.handler->received(id, std::move(frames));
    if (frames.empty()) return;
    one.is_open = true;
    if (!one.early.empty()) tcp_.send(id, std::exchange(one.early, {}));
    one.handler->opened(id, one.remote);
    frames.erase(frames.begin());
    if (!frames.empty() && dialled_.contains(id)) one.handler->received(id, std::move(frames));
  }

  void closed(net::connection_id id, const absl::Status& why) override {
    const dialled one = std::move(dialled_.extract(id).mapped());
    const std::string door = routes_.all().door().to_string();
    const char* const cause = one.route.empty() ? "the run has no such computer."
                                                : "no program listens there, or the path is cut.";
    const std::string text = one.is_open
                                 ? absl::StrReplaceAll(why.message(), {{door, one.remote}})
                                 : absl::StrCat("No connection to ", one.remote, ": ", cause);
    one.handler->closed(id, {one.is_open ? why.code() : absl::StatusCode::kUnavailable, text});
  }

  net::transport& tcp_;
  host_routes routes_;
  std::function<void()> before_frames_;
  // From the address that programs see to the real one.
  std::multimap<net::address, net::address> listeners_;
  std::map<net::connection_id, dialled> dialled_;
};

}  // namespace

std::optional<connection_route> route_in(const net::frame& first, const host_counts& hosts) {
  std::istringstream text{std::string{first.payload.view()}};
  connection_route route;
  if (!(text >> route.from >> route.to.host >> route.to.port)) return std::nullopt;
  const std::size_t targets = route.to.port == 0 ? hosts.replicas : hosts.all();
  return route.from < hosts.all() && route.to.host < targets ? std::optional{route} : std::nullopt;
}

std::shared_ptr<net::transport> route_connections(
    net::transport& tcp, host_routes routes, std::function<void()> before_frames) {
  return std::make_shared<routed_transport>(tcp, std::move(routes), std::move(before_frames));
}

}  // namespace atomix::sim::real
