// SPDX-License-Identifier: Apache-2.0
#include "net/tcp/tcp_lookup.hpp"

#include "raft/base/forks.hpp"
#include "raft/base/threads.hpp"

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/post.hpp>

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace atomix::net {

using asio::ip::tcp;

found_addresses look_up(const std::string& host) {
  found_addresses found;
  asio::io_context unused;
  tcp::resolver resolver{unused};
  // Without any name the resolver gives the addresses of loopback.
  const std::string name = host == "localhost" ? std::string{} : host;
  const auto results = resolver.resolve(name, "0", tcp::resolver::numeric_service, found.error);
  if (found.error) return found;
  for (const auto& result : results)
    found.addresses.push_back(result.endpoint().address());
  return found;
}

bool is_name_of_loopback(const std::string& host) {
  std::error_code is_name;
  (void)asio::ip::make_address(host, is_name);
  if (!is_name || host == "localhost") return false;
  return is_loopback(host);
}

bool is_loopback(const std::string& host) {
  const auto found = look_up(host).addresses;
  return !found.empty() && std::all_of(found.begin(), found.end(), [](const auto& address) {
    if (address.is_v6() && address.to_v6().is_v4_mapped())
      return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).is_loopback();
    return address.is_loopback();
  });
}

struct tcp_lookup::waiter {
  std::optional<asio::any_io_executor> loop;  // none: the call was cancelled
  answer done;                                // used only on the thread of `loop`

  /// The waiting callers, by the name that is being looked up.
  struct all {
    fork_mark made;
    std::mutex mutex;  // guards what is below, and each `loop`
    std::map<std::string, std::vector<asio::ip::address>> known;
    std::map<std::string, std::vector<std::shared_ptr<waiter>>> by_name;
  };
  // Never destroyed: a look-up may return while the process exits. A forked child begins anew, as
  // it has none of the threads.
  static all& everybody() {
    static std::atomic<all*> only = nullptr;
    all* present = only;
    if (present != nullptr && !present->made.is_inherited()) return *present;
    auto made = std::make_unique<all>();
    return only.compare_exchange_strong(present, made.get()) ? *made.release() : *present;
  }

  static void tell(const std::string& host, const found_addresses& found) {
    auto& all = everybody();
    const std::lock_guard lock{all.mutex};
    constexpr std::size_t known_max = 1024;
    if (!found.error && all.known.size() >= known_max) all.known.clear();
    if (!found.error) all.known[host] = found.addresses;
    const auto waiting = all.by_name.extract(host);
    for (const auto& each : waiting.mapped()) {
      if (!each->loop) continue;
      asio::post(*each->loop, [each, found] {
        if (const answer tell_it = std::exchange(each->done, nullptr)) tell_it(found);
      });
    }
  }
};

tcp_lookup::tcp_lookup(const std::string& host, const asio::any_io_executor& loop, answer done)
    : waiter_(std::make_shared<waiter>()) {
  waiter_->loop = loop;
  waiter_->done = std::move(done);
  {
    auto& all = waiter::everybody();
    const std::lock_guard lock{all.mutex};
    auto& waiting = all.by_name[host];
    waiting.push_back(waiter_);
    if (waiting.size() > 1) return;
  }
  auto thread = start_thread([host] { waiter::tell(host, look_up(host)); });
  if (thread) {
    thread->detach();
  } else {
    waiter::tell(host, {std::make_error_code(std::errc::resource_unavailable_try_again), {}});
  }
}

std::vector<asio::ip::address> tcp_lookup::last_known(const std::string& host) {
  auto& all = waiter::everybody();
  const std::lock_guard lock{all.mutex};
  const auto found = all.known.find(host);
  return found == all.known.end() ? std::vector<asio::ip::address>{} : found->second;
}

tcp_lookup::~tcp_lookup() {
  waiter_->done = nullptr;
  const std::lock_guard lock{waiter::everybody().mutex};
  waiter_->loop.reset();
}

}  // namespace atomix::net
