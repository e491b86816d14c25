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

  # A VM whose commands succeed once its results allow it.
  class FakeConnection
    attr_reader :commands

    def initialize(results)
      @results = results
      @commands = []
    end

    def test(*)
      result = @results.shift
      result.is_a?(Exception) ? raise(result) : result
    end

    def sudo(command)
      @commands << command
      yield :stdout, "kubeadm join 192.168.1.10:6443 --token abcdef.0123456789abcdef\n" if block_given?
    end
  end

  def test_a_worker_waits_for_the_control_plane_and_gets_an_expiring_token
    control = FakeConnection.new([Vagrant::Errors::VagrantError.new, false, true])
    worker = FakeConnection.new([false])
    JoinCommand.deliver(worker, pause: 0) { control }
    assert_equal ['kubeadm token create --ttl 1h --print-join-command'], control.commands
    assert_match(%r{umask 077.*abcdef\.0123456789abcdef.*/etc/kubernetes/join-command}m, worker.commands.join)
  end

  def test_a_worker_that_has_joined_gets_no_token
    worker = FakeConnection.new([true])
    JoinCommand.deliver(worker) { flunk 'connected to the control plane' }
    assert_empty worker.commands
  end

  def test_vms_have_no_public_network
    types = Vagrant::CONFIG.machines.values.flat_map(&:networks).map(&:first).uniq
    assert_equal %w[forwarded_port private_network], types.sort
  end
end
