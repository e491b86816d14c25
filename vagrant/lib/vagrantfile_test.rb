# ruby vagrant/lib/vagrantfile_test.rb   (minitest comes with Ruby)
require 'minitest/autorun'

# A stub of Vagrant's configuration that records the networks of each VM.
class Recorder
  attr_reader :networks, :machines

  def initialize
    @networks = []
    @machines = {}
  end

  def define(name)
    yield(@machines[name] = Recorder.new)
  end

  def network(type, **options)
    @networks << [type, options]
  end

  def vm
    self
  end

  # All other calls are accepted and ignored.
  def method_missing(*)
    self
  end

  def respond_to_missing?(*)
    true
  end
end

module Vagrant
  CONFIG = Recorder.new
  module Errors
    class VagrantError < StandardError; end
  end

  def self.plugin(*)
    Class.new do
      def self.name(*); end

      def self.method_missing(*); end

      def self.respond_to_missing?(*)
        true
      end
    end
  end

  def self.configure(_version)
    yield CONFIG
  end
end
load File.expand_path('../Vagrantfile', __dir__)

class VagrantfileTest < Minitest::Test
  # Without a host address, a port is open to the host's whole network, and boxes have a well-known password.
  def test_forwarded_ports_listen_on_the_loopback_interface_only
    ports = Vagrant::CONFIG.machines.values.flat_map(&:networks).select { |type, _| type == 'forwarded_port' }
    assert_equal 3, ports.size
    assert_equal ['127.0.0.1'], ports.map { |_, options| options[:host_ip] }.uniq
  end

  # A VM whose tests have these results. The last one repeats.
  class FakeConnection
    attr_reader :commands

    def initialize(results)
      @results = results
      @commands = []
    end

    def test(*)
      result = @results.size > 1 ? @results.shift : @results.first
      result.is_a?(Exception) ? raise(result) : result
    end

    def sudo(command)
      @commands << command
      yield :stdout, "kubeadm join 192.168.1.10:6443 --token abcdef.0123456789abcdef\n" if block_given?
    end
  end

  # Stands in for both the terminal and the clock.
  class FakeHost
    attr_reader :now, :lines

    def initialize
      @now = 0
      @lines = []
    end

    def sleep(seconds)
      @now += seconds
    end

    def info(line)
      @lines << line
    end
  end

  def setup
    @host = FakeHost.new
  end

  def deliver(worker, &connect)
    JoinCommand.deliver(worker, ui: @host, boot_seconds: 300, time: @host, &connect)
  end

  def test_a_worker_waits_for_the_control_plane_and_gets_an_expiring_token
    control = FakeConnection.new([Vagrant::Errors::VagrantError.new, false, true])
    worker = FakeConnection.new([false])
    deliver(worker) { control }
    assert_equal ['kubeadm token create --ttl 1h --print-join-command'], control.commands
    assert_match(%r{umask 077.*abcdef\.0123456789abcdef.*/etc/kubernetes/join-command}m, worker.commands.join)
  end

  def test_a_worker_reports_why_it_cannot_connect_and_waits_only_for_a_boot
    control = FakeConnection.new([Vagrant::Errors::VagrantError.new("SSH is not\nready. Try again.\n")])
    error = assert_raises(HostCheck::Failure) { deliver(FakeConnection.new([false])) { control } }
    assert_match(/\Afailed: cannot connect to m-k8s: SSH is not ready\nfix: /, error.to_s)
    assert_equal 305, @host.now
    assert_equal 6, @host.lines.count('Waiting: cannot connect to m-k8s: SSH is not ready')
  end

  def test_a_lost_connection_during_a_long_init_is_retried
    control = FakeConnection.new([*[false] * 100, IOError.new('closed stream'), false])
    error = assert_raises(HostCheck::Failure) { deliver(FakeConnection.new([false])) { control } }
    assert_match(/\Afailed: m-k8s has no control plane/, error.to_s)
    assert_equal 3605, @host.now
  end

  def test_a_worker_that_has_joined_gets_no_token
    worker = FakeConnection.new([true])
    deliver(worker) { flunk 'connected to the control plane' }
    assert_empty worker.commands
  end

  def test_vms_have_no_public_network
    types = Vagrant::CONFIG.machines.values.flat_map(&:networks).map(&:first).uniq
    assert_equal %w[forwarded_port private_network], types.sort
  end
end
